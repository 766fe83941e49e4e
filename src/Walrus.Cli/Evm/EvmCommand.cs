using System.CommandLine;
using Walrus.Cli.Output;

namespace Walrus.Cli.Evm;

/// <summary><c>walrus evm</c>: the commands for the contracts on an Ethereum chain.</summary>
internal static class EvmCommand
{
    public static Command Create(CommandConsole console) => new("evm", "Deploys, checks and pays the contracts on an Ethereum chain.")
    {
        DeployCommand.Create(console),
        EvmStatusCommand.Create(console),
        OrderCommand.Create(console),
        EndowCommand.Create(console),
        RefundCommand.Create(console),
        OwnerCommands.RaiseRate(console),
        OwnerCommands.ReplaceKeeper(console),
        OwnerCommands.RequestWithdrawal(console),
        OwnerCommands.Withdraw(console),
        OwnerCommands.Move(console),
    };
}

using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;

namespace Walrus.Cli.Accounts;

/// <summary><c>walrus get-wal</c>: gets test WAL from a development network's faucet.</summary>
internal static class GetWalCommand
{
    private const string DefaultAmount = "1";

    public static Command Create(CommandConsole console)
    {
        Option<string> amount = WalOption.Create("--amount", $"The amount; {DefaultAmount} if not given.");
        return new Command("get-wal", "Gets WAL for testing, from the faucet of a development network on this machine.") { amount }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ulong frost = WalOption.ParseFrost(parsed.GetValue(amount) ?? DefaultAmount);
                await session.Gateway.GiveWalAsync(session.Account.Address, frost, cancellationToken);
                return new Report(output => output.WriteLine($"Received: {HumanText.Wal(frost)}"), json =>
                    new FieldReport().Add("amount", (long)frost).WriteJson(json));
            });
    }
}

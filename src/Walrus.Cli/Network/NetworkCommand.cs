using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Network;

/// <summary>Sets up the options, the connection and the output of commands that query a gateway or sign for an account.</summary>
internal static class NetworkCommand
{
    public static Option<string> MaxFeeOption() =>
        WalOption.Create("--max-fee", "The maximum fee for each transaction, on a network that charges fees.");

    /// <summary>Adds --url to a command, and sets an action that runs against the gateway.</summary>
    public static Command Asks(
        this Command command, CommandConsole console, Func<Gateway, ParseResult, CancellationToken, Task<IReport>> work)
    {
        Option<string> url = NetworkOptions.Url();
        command.Options.Add(url);
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            using Gateway gateway = new(parsed.Gateway(url), console.Network);
            console.Write(await work(gateway, parsed, cancellationToken), parsed.WantsJson());
        }));
        return command;
    }

    /// <summary>Adds --wallet, --max-fee and --url to a command, and sets an action that runs on behalf of the account.</summary>
    public static Command Signs(
        this Command command, CommandConsole console, Func<AccountSession, ParseResult, CancellationToken, Task<IReport>> work)
    {
        Option<string> wallet = AccountKey.Option();
        Option<string> maxFee = MaxFeeOption();
        command.Options.Add(wallet);
        command.Options.Add(maxFee);
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            using Ed25519Account account = AccountKey.Load(parsed, wallet);
            return await work(new AccountSession(gateway, account, parsed.Frost(maxFee), keepsReserve: true), parsed, cancellationToken);
        });
    }
}

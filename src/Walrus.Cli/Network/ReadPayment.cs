using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Payments;
using Walrus.Core.Encoding;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Network;

/// <summary>The payment options of commands that read blobs.</summary>
internal sealed class ReadPayment
{
    private readonly Option<string> _limit =
        WalOption.Create("--pay-up-to", "Pay for reading, from the account of --wallet, up to this amount.");
    private readonly Option<string> _wallet = AccountKey.Option();

    public Option Limit => _limit;

    public void AddTo(Command command)
    {
        command.Options.Add(_limit);
        command.Options.Add(_wallet);
    }

    /// <summary>Loads the account that pays. Without a limit, nothing is paid, so a placeholder key is used.</summary>
    public Ed25519Account LoadAccount(ParseResult parsed) =>
        parsed.Frost(_limit) is null ? Ed25519Account.FromSeed(new byte[Ed25519Account.SeedLength]) : AccountKey.Load(parsed, _wallet);

    /// <summary>Creates a reader for a gateway that pays up to the limit.</summary>
    public BlobReading Open(
        ParseResult parsed, Gateway gateway, Ed25519Account account, CommandConsole console,
        ConsistencyCheck check = ConsistencyCheck.Default) =>
        new(
            gateway,
            new ReadPayer(gateway.Http, account, new ReadPaymentOptions { Limit = parsed.Frost(_limit) ?? 0, Check = check }), console);
}

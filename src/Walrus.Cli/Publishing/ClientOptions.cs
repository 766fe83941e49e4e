using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using Walrus.Cli.Blobs;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Tokens;
using Walrus.Cli.Verification;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>Specifies how a command uses an account.</summary>
internal enum AccountUse
{
    /// <summary>The command needs an account only to pay for reads.</summary>
    Reads,

    /// <summary>The command stores through the gateway. If an account is available, it owns the result.</summary>
    MayOwn,

    Signs,
}

/// <summary>A client for the duration of one command.</summary>
internal sealed record ClientSession(WalrusClient Walrus, Gateway Gateway, WalrusAccount? Account)
{
    public bool HasKey { get; init; }

    /// <summary>Refuses a public collection if a key was given. Anyone can publish one, and have it taken for the key holder's.</summary>
    [return: NotNullIfNotNull(nameof(collection))]
    public WalrusCollection? RequirePrivateIfKeyed(WalrusCollection? collection) => HasKey && collection is { IsPrivate: false }
        ? throw new CommandFailedException(
            $"Collection {collection.Id} is public, so it was not published with this key.",
            $"Check the id, or leave out {EncryptionOption.Name}.")
        : collection;

    public async Task<WalrusCollection> OpenCollectionAsync(BlobId id, CancellationToken cancellationToken) =>
        RequirePrivateIfKeyed(await Walrus.Collections.OpenAsync(id, cancellationToken));

    public async Task<EpochCalendar> GetCalendarAsync(CancellationToken cancellationToken) =>
        EpochCalendar.Of(await Gateway.Ledger.GetDetailsAsync(cancellationToken));
}

/// <summary>The options of the commands that work through a <see cref="WalrusClient"/>.</summary>
internal sealed class ClientOptions(AccountUse use)
{
    private readonly Option<string> _wallet = new("--wallet")
    {
        Description = AccountKey.Describe(use == AccountUse.Reads ? "that pays for reading" : "that owns, signs and pays"),
        HelpName = "FILE",
    };

    private readonly Option<string> _maxFee =
        WalOption.Create("--max-fee", "The maximum fee for each transaction, on a network that charges fees.");
    private readonly Option<string> _payUpTo = WalOption.Create("--pay-up-to", "If reads have a price, pay up to this much per blob.");
    private readonly Option<string> _token = UploadTokens.Option();
    private readonly Option<string> _genesis = new("--genesis")
    {
        Description = "Trust only this genesis: check the ledger's proofs, and read from the storage nodes.",
        HelpName = "FILE",
    };

    /// <summary>Whether the command may store blobs, for which a gateway can require tokens.</summary>
    public bool Stores { get; init; }

    /// <summary>The options that require an account.</summary>
    public Option[] NeedAccount { get; init; } = [];

    /// <summary>The option for the key of a private collection, if the command takes one.</summary>
    public EncryptionOption? Encryption { get; init; }

    public bool HasGenesis(ParseResult parsed) => parsed.GetValue(_genesis) is not null;

    public Command Runs(Command command, CommandConsole console, Func<ClientSession, ParseResult, CancellationToken, Task<IReport>> work)
    {
        foreach (Option option in (Option[])[_wallet, _payUpTo, use == AccountUse.Reads ? _genesis : _maxFee])
            command.Options.Add(option);
        if (Stores)
            command.Options.Add(_token);
        Encryption?.AddTo(command);
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            using WalrusAccount? account = LoadAccount(parsed);
            using WalrusClient walrus = new(gateway.Uploads, OptionsOf(parsed, account, console));
            ClientSession session = new(walrus, gateway, account) { HasKey = Encryption?.IsGiven(parsed.CommandResult) is true };
            return await work(session, parsed, cancellationToken);
        });
    }

    private WalrusAccount? LoadAccount(ParseResult parsed)
    {
        if (use == AccountUse.Signs || NeedAccount.Append(_payUpTo).Any(option => parsed.GetResult(option) is not null))
            return WalrusAccount.Of(AccountKey.Load(parsed, _wallet));
        return use == AccountUse.MayOwn && AccountKey.Find(parsed, _wallet) is { } key ? WalrusAccount.Of(key) : null;
    }

    private WalrusClientOptions OptionsOf(ParseResult parsed, WalrusAccount? account, CommandConsole console)
    {
        ulong readLimit = parsed.Frost(_payUpTo) ?? 0;
        WalrusClientOptions options = new() { Account = account, MaxFee = parsed.Frost(_maxFee), MaxReadCost = readLimit };
        options.Encryption = Encryption?.Load(parsed);
        // The commands pass a receiver of their own to each call that has warnings.
        options.OnWarning = static _ => { };
        if (Stores)
            options.UploadTokens = UploadTokens.Read(parsed, _token, console).Next;
        if (parsed.GetValue(_genesis) is { } file)
        {
            options.TrustedGenesis = BcsFormat.ToBytes(EvidenceFiles.ReadGenesis(file));
            options.NodeHandler = console.Network;
        }

        return options;
    }
}

using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Cli.Blobs;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Tokens;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Storing;

/// <summary>The options that are common to storing files and quilts.</summary>
internal sealed class StoreArguments
{
    private readonly Lifetime _lifetime = new();
    private readonly Option<string> _permanent =
        Flag.Create("--permanent", "Keep the blob until it expires: not even its owner can delete it.");
    private readonly Option<string> _deletable = Flag.Create("--deletable", "Let the owner delete the blob; this is the default.");
    private readonly Option<string> _force = Flag.Create("--force", "Store a permanent blob even if another permanent copy lasts as long.");
    private readonly Option<string> _ignoreResources =
        Flag.Create("--ignore-resources", "Buy new space, even if the account has registered the blob before.");
    private readonly Option<string> _share =
        Flag.Create("--share", "Make the blob object public: it has no owner, and any account can extend it.");
    private readonly Option<string> _dryRun = Flag.Create("--dry-run", "Only show the encoded size and the cost.");
    private readonly Option<string> _allowSecrets =
        Flag.Create(SecretFiles.Override, "Store secret keys, .env files and .git folders, although anyone can read them.");
    private readonly Option<string> _token = UploadTokens.Option();
    private readonly Option<string> _encoding = EncodingOption.Create();
    private readonly RelayOptions _relay = new();
    private readonly Option<string> _wallet =
        new("--wallet") { Description = AccountKey.Describe("that gets the blob object"), HelpName = "FILE" };

    /// <summary>Whether the command stores a quilt, which must be a full blob.</summary>
    public bool IsForQuilt { get; init; }

    public void AddTo(Command command)
    {
        _lifetime.AddTo(command);
        Option<string>[] options = [_permanent, _deletable, _force, _ignoreResources, _share, _dryRun, _allowSecrets, _wallet, _token];
        foreach (Option<string> option in options)
            command.Options.Add(option);
        _encoding.Hidden = IsForQuilt;
        command.Options.Add(_encoding);
        _relay.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_permanent) is not null && result.GetResult(_deletable) is not null)
                result.AddError($"Use only one of {_permanent.Name} and {_deletable.Name}.");
            string? name = result.GetResult(_encoding)?.Tokens is [var token] ? token.Value : null;
            if (EncodingNames.Find(name) is not { } type || !type.HasColumns())
                return;
            if (IsForQuilt)
                result.AddError($"A quilt cannot use the {type.ToName()} encoding.");
            else if (_relay.IsUsed(result))
                result.AddError($"An upload relay cannot store a {type.ToName()} blob.");
        });
    }

    /// <summary>Opens the files to store.</summary>
    /// <exception cref="CommandFailedException">A file is missing, or contains a key and secrets are not allowed.</exception>
    public InputFiles Open(ParseResult parsed, string[] paths, CommandConsole console) =>
        AllowsSecrets(parsed) ? new InputFiles(paths, console) : SecretFiles.OpenChecked(paths, console);

    public bool AllowsSecrets(ParseResult parsed) => parsed.Has(_allowSecrets);

    public bool IsDryRun(ParseResult parsed) => parsed.Has(_dryRun);

    public DryRun Estimate(ParseResult parsed, string path, IBlobSource source, NetworkDetails network, CommandConsole console) =>
        DryRun.Of(path, source, EncodingOption.Read(parsed, _encoding), network.Info, EpochsFrom(parsed, network), console);

    public bool IsShared(ParseResult parsed) => parsed.Has(_share);

    /// <summary>Returns the number of epochs to store for, including the current epoch.</summary>
    public uint EpochsFrom(ParseResult parsed, NetworkDetails network) => _lifetime.EpochsFrom(parsed, network);

    /// <summary>
    /// Returns the account that will own the blob object, or null if none is specified or found, in which case the gateway keeps the
    /// object.
    /// </summary>
    /// <exception cref="CommandFailedException">The account's key file does not exist.</exception>
    public Ed25519Account? FindOwner(ParseResult parsed) => AccountKey.Find(parsed, _wallet);

    /// <summary>Returns the payer's display name, with a note if the payer also owns the blob.</summary>
    public string PayerOf(ParseResult parsed, IBlobStore store, Ed25519Account? owner) =>
        owner is null && !IsShared(parsed) ? $"{store.Payer}, which owns the blob; to own it yourself, use {_wallet.Name}" : store.Payer;

    /// <summary>Opens a store that uses either the gateway, which pays, or a relay, in which case the account pays.</summary>
    /// <exception cref="CommandFailedException">The account has no key file, or the relay cannot be used.</exception>
    public async Task<IBlobStore> OpenStoreAsync(
        ParseResult parsed, Gateway gateway, NetworkDetails network, CommandConsole console, CancellationToken cancellationToken)
    {
        if (_relay.UrlOf(parsed) is not { } url)
            return new GatewayStore(gateway, UploadTokens.Read(parsed, _token, console), console);
        RelayStore store = new(url, gateway, AccountKey.Load(parsed, _wallet), _relay.MaxFeeOf(parsed), network, console)
        {
            IgnoresResources = parsed.Has(_ignoreResources),
        };
        try
        {
            await store.RequireFreeAsync(cancellationToken);
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Creates the store order. The blob object is sent to an account, is shared, or stays with the gateway.</summary>
    public StoreOrder ToOrder(ParseResult parsed, NetworkDetails network, Address? owner) => new(EpochsFrom(parsed, network))
    {
        Permanent = parsed.Has(_permanent),
        Encoding = EncodingOption.Read(parsed, _encoding),
        Force = parsed.Has(_force),
        Share = owner is null && IsShared(parsed),
        Owner = owner,
    };
}

/// <summary>Options for storing through an upload relay.</summary>
internal sealed class RelayOptions
{
    private static readonly string[] Booleans = ["true", "false"];

    private readonly Option<string> _url = new Option<string>("--upload-relay")
    {
        Description = "Pay with the account instead of the gateway, and upload through the relay at this URL. Every gateway is a relay.",
        HelpName = "URL",
    }.Accept(static text => NetworkOptions.Find(text) is not null, NetworkOptions.UrlForm);

    private readonly Option<string> _maxFee = NetworkCommand.MaxFeeOption();

    private readonly Option<string> _noTipQuestion =
        Flag.Create("--skip-tip-confirmation", "Accepted and ignored: only relays without a tip can be used.");

    private readonly Option<string> _childProcess = new Option<string>("--child-process-uploads")
    {
        Description = "Accepted and ignored: no upload continues in the background.",
        HelpName = string.Join('|', Booleans),
        Arity = ArgumentArity.ZeroOrOne,
    }.Accept(Booleans.Contains, string.Join(" or ", Booleans));

    public void AddTo(Command command)
    {
        foreach (Option option in new[] { _url, _maxFee, _noTipQuestion, _childProcess })
            command.Options.Add(option);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_noTipQuestion) is not null && result.GetResult(_url) is null)
                result.AddError($"Use {_noTipQuestion.Name} together with {_url.Name}.");
            if (result.GetResult(_maxFee) is not null && result.GetResult(_url) is null)
                result.AddError($"Use {_maxFee.Name} together with {_url.Name}: otherwise the gateway pays the fees.");
        });
    }

    public bool IsUsed(CommandResult result) => result.GetResult(_url) is not null;

    public ulong? MaxFeeOf(ParseResult parsed) => parsed.Frost(_maxFee);

    /// <summary>Returns the relay's URL, or null if no relay is used.</summary>
    public Uri? UrlOf(ParseResult parsed) => parsed.GetValue(_url) is { } text ? NetworkOptions.Find(text) : null;
}

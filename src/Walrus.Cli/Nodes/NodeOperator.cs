using System.CommandLine;
using Walrus.Cli.Founding;
using Walrus.Cli.Information;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Storage.Postgres.Clusters;

namespace Walrus.Cli.Nodes;

/// <summary>Identifies which node, if any, responds at a URL.</summary>
internal enum Occupant
{
    None,
    TheNode,
    AnotherNode,
}

/// <summary>An operator's access to the keys of a network's nodes and treasury, for the duration of one command.</summary>
internal sealed class NodeOperator(Gateway gateway, KeyRing keys, string? folder, CommandConsole console)
{
    public const string Treasury = "treasury";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, AccountSession> _sessions = [];

    public LedgerClient Ledger => gateway.Ledger;

    public KeyRing Keys => keys;

    public TimeProvider Clock => console.Clock;

    /// <summary>The folder of the key files, or null if the keys are derived from the cluster secret.</summary>
    public string? Folder => folder;

    /// <summary>
    /// The hosts that have announced a node in the cluster's registry, whether or not the node is registered on the ledger.
    /// </summary>
    public IReadOnlyList<AnnouncedNode> Announced { get; private init; } = [];

    public static Option<string> KeysOption() => new("--keys")
    {
        Description = $"Folder of the network's key files; if not given, the keys derive from {ClusterSecret.Variable}.",
        HelpName = "DIR",
    };

    public static async Task<NodeOperator> OpenAsync(
        Gateway gateway, string? folder, CommandConsole console, CancellationToken cancellationToken)
    {
        if (folder is not null)
        {
            return Directory.Exists(folder)
                ? new NodeOperator(gateway, new KeyRing(folder, seed: null), folder, console)
                : throw new CommandFailedException($"There is no folder '{folder}'.", "Name the --keys of `walrus genesis`.");
        }

        if (!ClusterAccess.IsConfigured)
        {
            throw new CommandFailedException(
                "This command needs the network's keys.", $"Name their folder with --keys, or export {ClusterSecret.Variable}.");
        }

        (SealedFounding founding, IReadOnlyList<AnnouncedNode> announced) = await ClusterAccess.ReadAsync(cancellationToken);
        return (await gateway.Ledger.GetInfoAsync(cancellationToken)).NetworkId == NetworkId.Of(founding.Genesis).Bytes
            ? new NodeOperator(gateway, founding.Keys, folder: null, console) { Announced = announced }
            : throw new CommandFailedException("The gateway and the database belong to different networks.", "Check --url or WALRUS_URL.");
    }

    public Task<ShardMarket> ReadMarketAsync(CancellationToken cancellationToken) => ShardMarket.ReadAsync(Ledger, cancellationToken);

    /// <summary>
    /// Like <see cref="ReadMarketAsync"/>, but first waits for an imminent committee selection to finish. A selection between a command's
    /// transactions would see only part of its changes.
    /// </summary>
    public async Task<ShardMarket> ReadSettledMarketAsync(CancellationToken cancellationToken)
    {
        ShardMarket market = await ReadMarketAsync(cancellationToken);
        ulong margin = Math.Min(30_000, market.Body.EpochDurationMs / 8);
        if (market.Body.SelectionInMs >= margin)
            return market;
        await console.Error.WriteLineAsync("Waiting for the selection of the next committee, which is due now.", CancellationToken.None);
        await Task.Delay(TimeSpan.FromMilliseconds(market.Body.SelectionInMs + margin / 4), console.Clock, cancellationToken);
        return await ReadMarketAsync(cancellationToken);
    }

    public static RegisteredNodeBody Require(ShardMarket market, string node) =>
        market.Nodes.FirstOrDefault(known => known.Name == node || (ObjectId.TryParse(node, out ObjectId id) && known.Id == id))
        ?? throw new CommandFailedException($"There is no storage node '{node}'.", "`walrus status` lists the nodes.");

    /// <summary>Opens the account with the given name, and creates its key if it does not exist.</summary>
    public AccountSession Open(string name) => _sessions.TryGetValue(name, out AccountSession? session)
        ? session
        : _sessions[name] = new AccountSession(gateway, keys.Account(name));

    /// <summary>Returns the account with the given name, or null if its key does not exist.</summary>
    public AccountSession? Find(string name) => keys.AccountFile(name) is { } file && !File.Exists(file) ? null : Open(name);

    /// <summary>Returns the account that controls a node, or null if the operator does not have its key.</summary>
    public AccountSession? Find(RegisteredNodeBody node) =>
        Find(node.Name) is { } session && session.Account.Address == node.Account ? session : null;

    public AccountSession Require(RegisteredNodeBody node) => Find(node) ?? throw new CommandFailedException(
        $"The key of {node.Name}'s account is not among these keys.", $"Nothing was changed. {HowToAdd($"{node.Name}.account.key")}");

    public AccountSession RequireTreasury() => Find(Treasury) ?? throw new CommandFailedException(
        "The key of the treasury, which pays the stake, is not among these keys.",
        $"Nothing was changed. {HowToAdd($"{Treasury}.account.key")} The key file of any funded account will do under this name.");

    public BlsPublicKey RequireProtocolKey(string node) => folder is null || File.Exists(Path.Combine(folder, $"{node}.protocol.key"))
        ? keys.Protocol(node).PublicKey
        : throw new CommandFailedException(
            $"The protocol key of {node} is not among these keys.", $"Nothing was changed. {HowToAdd($"{node}.protocol.key")}");

    public async Task<ulong> GetBalanceAsync(Ed25519Account account, CancellationToken cancellationToken)
    {
        try
        {
            return (await Ledger.GetAccountAsync(account.Address, limit: 1, cancellation: cancellationToken)).Balance;
        }
        catch (LedgerApiException ex) when (ex.Reason == "ACCOUNT_NOT_FOUND")
        {
            return 0;
        }
    }

    /// <summary>Identifies the server at a URL by its protocol key, which may be the node's original key or a rotated key.</summary>
    public async Task<Occupant> ProbeAsync(
        string url, string node, BlsPublicKey first, ReadOnlyMemory<byte> networkKey, CancellationToken cancellationToken)
    {
        if (Options.NetworkOptions.Find(url) is not { } address)
            return Occupant.None;
        using NodeConnections nodes = new(console, await Ledger.GetInfoAsync(cancellationToken), ProbeTimeout);
        try
        {
            NodeHealth health = await nodes.Clients.For(address, networkKey).GetHealthAsync(detailed: false, cancellationToken);
            IEnumerable<BlsPublicKey> own = keys.ListRotated(node).Select(static key => key.PublicKey).Prepend(first);
            return own.Any(key => health.PublicKey.Span.SequenceEqual(key.Bytes.Span)) ? Occupant.TheNode : Occupant.AnotherNode;
        }
        catch (StorageNodeException)
        {
            return Occupant.None;
        }
    }

    /// <summary>Returns instructions for starting a node's server.</summary>
    public string DescribeStart(string node, string url) => folder is null
        ? $"Start its server with --node-name {node}."
        : $"Give its server {Path.Combine(folder, $"{node}.*.key")}, and start it with --roles node --node-name {node} --public-url {url} "
            + $"--node-port {new Uri(url).Port}.";

    private string HowToAdd(string file) =>
        folder is null ? $"Import {file}: walrus cluster import --keys DIR." : $"Copy {file} into '{folder}'.";
}

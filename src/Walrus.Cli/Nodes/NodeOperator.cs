using System.CommandLine;
using Walrus.Cli.Founding;
using Walrus.Cli.Information;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Founding;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Networks;
using Walrus.Storage.Clusters;

namespace Walrus.Cli.Nodes;

/// <summary>The listener at a node's URL.</summary>
internal enum Occupant
{
    None,
    TheNode,
    AnotherNode,
}

/// <summary>An operator with the keys of a network's nodes and treasury, for the length of one command.</summary>
internal sealed class NodeOperator(Gateway gateway, KeyRing keys, string? folder, CommandConsole console)
{
    public const string Treasury = "treasury";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, AccountSession> _sessions = [];

    public LedgerClient Ledger => gateway.Ledger;

    public KeyRing Keys => keys;

    public TimeProvider Clock => console.Clock;

    /// <summary>The folder of the key files; null if the keys derive from the cluster's secret.</summary>
    public string? Folder => folder;

    /// <summary>The hosts that have announced a node to a cluster with a secret, on the ledger or not.</summary>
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

    public async Task<ShardMarket> ReadMarketAsync(CancellationToken cancellationToken) =>
        await ShardMarket.FindAsync(Ledger, cancellationToken) ?? throw new CommandFailedException(
            "This server does not list the storage nodes.", "Check that --url is a gateway, and upgrade it if it runs an earlier release.");

    /// <summary>
    /// As <see cref="ReadMarketAsync"/>, but waits out a selection that is imminent: one that fell between the transactions of a command
    /// would see only half of its changes.
    /// </summary>
    public async Task<ShardMarket> ReadSettledMarketAsync(CancellationToken cancellationToken)
    {
        ShardMarket market = await ReadMarketAsync(cancellationToken);
        ulong margin = Math.Min(30_000, market.Body.EpochDurationMs / 8);
        if (market.Body.SelectionInMs >= margin)
            return market;
        await console.Error.WriteLineAsync("Waiting for the selection of the next committee, which is due now.");
        await Task.Delay(TimeSpan.FromMilliseconds(market.Body.SelectionInMs + margin / 4), console.Clock, cancellationToken);
        return await ReadMarketAsync(cancellationToken);
    }

    public static RegisteredNodeBody Require(ShardMarket market, string node) =>
        market.Nodes.FirstOrDefault(known => known.Name == node || (ObjectId.TryParse(node, out ObjectId id) && known.Id == id))
        ?? throw new CommandFailedException($"There is no storage node '{node}'.", "`walrus status` lists the nodes.");

    /// <summary>The account of this name; its key is made if there is none.</summary>
    public AccountSession Open(string name) => _sessions.TryGetValue(name, out AccountSession? session)
        ? session
        : _sessions[name] = new AccountSession(gateway, keys.Account(name));

    /// <summary>The account of this name, or null if there is no key.</summary>
    public AccountSession? Find(string name) => keys.AccountFile(name) is { } file && !File.Exists(file) ? null : Open(name);

    /// <summary>The account that acts for a node, or null if its key is not here.</summary>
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
        catch (LedgerApiException unknown) when (unknown.Reason == "ACCOUNT_NOT_FOUND")
        {
            return 0;
        }
    }

    /// <summary>Asks the listener at a URL for its protocol key, which may be a node's first or a later one.</summary>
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

    /// <summary>Says how to start the server of a node.</summary>
    public string DescribeStart(string node, string url) => folder is null
        ? $"Start its server with --node-name {node}."
        : $"Give its server {Path.Combine(folder, $"{node}.*.key")}, and start it with --roles node --node-name {node} --public-url {url} "
            + $"--node-port {new Uri(url).Port}.";

    private string HowToAdd(string file) =>
        folder is null ? $"Import {file}: walrus cluster import --keys DIR." : $"Copy {file} into '{folder}'.";
}

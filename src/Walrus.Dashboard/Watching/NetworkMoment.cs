using System.Collections.Immutable;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Watching;

/// <summary>A snapshot of the dashboard's data. Everything that is displayed is computed from this snapshot alone.</summary>
public sealed record NetworkMoment
{
    private const string Treasury = "Treasury";

    /// <summary>The network's time.</summary>
    public required DateTimeOffset Now { get; init; }

    /// <summary>The time by which S3 dates its objects. It does not move when a development network's clock is advanced.</summary>
    internal DateTimeOffset S3Now { get; init; }

    /// <summary>The ledger.</summary>
    public required LedgerFacts Ledger { get; init; }

    /// <summary>The sold capacity that holds no blob, and that S3 will reuse.</summary>
    internal ulong ReusableBytes { get; init; }

    /// <summary>About how much more fits, or null until the cluster has been queried.</summary>
    internal RoomBody? Room { get; init; }

    /// <summary>The latest probe results; null until the first round ends.</summary>
    public ImmutableDictionary<ObjectId, NodeSign>? Nodes { get; init; }

    /// <summary>The blob read and store traffic, or null if there are no measurements.</summary>
    public Traffic? Traffic { get; init; }

    /// <summary>Whether this process runs a gateway, so that its traffic can be counted.</summary>
    public bool HasGateway { get; init; }

    /// <summary>The activity since the process started, oldest first.</summary>
    public ImmutableArray<TrendPoint> Trends { get; init; } = [];

    /// <summary>Epochs that have ended.</summary>
    public EpochHistory History { get; init; } = EpochHistory.Empty;

    /// <summary>The reason why this process cannot follow the ledger, or null.</summary>
    public string? Trouble { get; init; }

    /// <summary>The consensus state, or null if a single operator orders the ledger.</summary>
    internal ConsensusBody? Consensus { get; init; }

    /// <summary>Why this process's ledger is, or may be, outdated; null if it is current.</summary>
    internal string? Outdated { get; init; }

    /// <summary>A message about the missed storage challenge, or null if the last challenge took place.</summary>
    internal string? MissedChallenge { get; init; }

    /// <summary>The resources that are running out, the most urgent first, or null until the cluster has been queried.</summary>
    internal OutlookBody[]? Outlook { get; init; } = [];

    /// <summary>The problems of the cluster's processes, named as in <c>/health</c>.</summary>
    internal string[] Problems { get; init; } = [];

    /// <summary>The number of additional sliver disks that can fail, or null if the disks are unknown.</summary>
    internal ToleranceBody? DiskTolerance { get; init; }

    /// <summary>The disks of the cluster's nodes.</summary>
    internal DiskLayout Layout { get; init; } = DiskLayout.Unknown;

    /// <summary>Whether the nodes have found unreadable blobs.</summary>
    internal UnreadableKind Unreadable { get; init; }

    /// <summary>Where the server's keys are, or null if it keeps none. Only the server's owner may see this.</summary>
    internal KeyLocation? KeysForOwner { get; init; }

    /// <summary>Whether the ledger makes blocks.</summary>
    internal bool LedgerWorks => Trouble is null && Status?.Ledger.DatabaseAnswers != false;

    /// <summary>The status without problem details and folder paths, or null until the cluster has been queried.</summary>
    internal NetworkStatusBody? Status { get; init; }

    /// <summary>The whole status, which only the server's owner may see.</summary>
    internal NetworkStatusBody? StatusForOwner { get; init; }

    /// <summary>The cluster's incidents, ongoing ones first. They have no reasons, which only the server's owner may see.</summary>
    internal IncidentBody[] Incidents { get; init; } = [];

    /// <summary>The cluster's incidents with their reasons.</summary>
    internal IncidentBody[] IncidentsForOwner { get; init; } = [];

    /// <summary>The last epoch that has ended, or null if there is none or its events are not kept.</summary>
    internal EpochReportBody? LastEpoch { get; init; }

    /// <summary>Whether new buckets are balanced by default.</summary>
    internal bool PrefersBalanced { get; init; }

    /// <summary>The encoding whose room is shown beside that of full blobs.</summary>
    internal EncodingType CheapEncoding => PrefersBalanced || Ledger.HasBalancedBlobs ? EncodingType.Balanced : EncodingType.Compact;

    /// <summary>
    /// Whether buckets of this encoding get full blobs for now. While too many disks are out of service, the status reports no room for
    /// them, although uploads continue. A fallback of compact buckets says nothing about balanced ones.
    /// </summary>
    internal bool IsPaused(EncodingType type) =>
        (type == EncodingType.Compact && Problems.Contains(Client.Health.Problems.S3CompactFallback.Name))
        || (Layout.HasDiskOut && Room is { FullBytes.Value: > 0 } && Room.For(type) is { Value: 0 });

    /// <summary>
    /// Whether the server has both S3 and <c>--disks</c>. If so, the overview shows disks and buckets instead of figures.
    /// </summary>
    internal bool IsStorageServer { get; init; }

    /// <summary>The disks that have failed or are being rebuilt. Their folder paths are omitted.</summary>
    internal IEnumerable<(string Trouble, DiskBody Disk)> TroubledDisks => Status?.ListTroubledDisks() ?? [];

    /// <summary>Every sample of the last hour, oldest first.</summary>
    internal ImmutableArray<TrendPoint> Recent { get; init; } = [];

    /// <summary>The size of all certified blobs before encoding; null until they are counted.</summary>
    internal ulong? UserBytes { get; init; }

    /// <summary>The names of the accounts that processes use.</summary>
    internal ImmutableDictionary<Address, string> AccountNames { get; init; } = ImmutableDictionary<Address, string>.Empty;

    /// <summary>The accounts that own the blobs of buckets.</summary>
    internal IEnumerable<Address> S3Accounts => AccountNames
        .Where(static known => known.Value.StartsWith(Watching.AccountNames.S3, StringComparison.Ordinal))
        .Select(static known => known.Key);

    /// <summary>The accounts from which gateways and S3 pay.</summary>
    internal IEnumerable<Address> ServerAccounts =>
        AccountNames.Where(static known => known.Value != Watching.AccountNames.Faucet).Select(static known => known.Key);

    /// <summary>Whether this process serves user requests.</summary>
    internal bool HasTraffic => HasGateway || Trends.Any(static point => point.Counts.S3 > 0);

    /// <summary>Returns a member's failed proof, or null if it has none.</summary>
    internal FailedProofBody? FindFailedProof(ObjectId node) => Status?.Nodes.FirstOrDefault(known => known.Id == node)?.FailedProof;

    /// <summary>Returns what to do about a member's failed proof, or null if it has none.</summary>
    internal string? AdviseOnProof(ObjectId node) => Status?.Nodes.FirstOrDefault(known => known.Id == node) is { } found
        ? found.FailedProof?.Advise(found.Name, Status.ReportsFailedProof(found.Name), isRunning: SignOf(node) is not { Answers: false })
        : null;

    /// <summary>Whether a node runs with <c>--disks</c>.</summary>
    internal bool HasDisks(string node) => Status?.ListDisks().Any(entry => entry.Disk.Nodes.Contains(node)) ?? false;

    /// <summary>Counts the requests that failed with a server error within the given recent period, which is at most an hour.</summary>
    internal long CountErrors(TimeSpan span) =>
        Recent.Where(point => point.Ended > Recent[^1].Ended - span).Sum(static point => point.Counts.ServerErrors);

    /// <summary>Returns the name of an account's role or node, or null if the account is unknown.</summary>
    internal string? NameOf(Address account) => AccountNames.GetValueOrDefault(account)
        ?? (Ledger.NodeAccounts.TryGetValue(account, out ObjectId node) ? Ledger.NameOf(node) : null)
        ?? (account == Ledger.Genesis.Foundation ? Treasury : null);

    /// <summary>Finds the account that has the given role name.</summary>
    internal Address? FindAccount(string name) => name.Equals(Treasury, StringComparison.OrdinalIgnoreCase)
        ? Ledger.Genesis.Foundation
        : AccountNames.Where(known => name.Equals(known.Value, StringComparison.OrdinalIgnoreCase))
            .Select(static known => (Address?)known.Key).FirstOrDefault();

    /// <summary>Returns a node's probe result, or null if the node has not been probed yet or is not in a committee.</summary>
    public NodeSign? SignOf(ObjectId node) => Nodes?.GetValueOrDefault(node);
}

using System.Collections.Immutable;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Dashboard.Watching;

/// <summary>Everything that the dashboard knows at one moment. What people see is computed from it, and from nothing else.</summary>
public sealed record NetworkMoment
{
    private const string Treasury = "Treasury";

    /// <summary>The network's time.</summary>
    public required DateTimeOffset Now { get; init; }

    /// <summary>The ledger.</summary>
    public required LedgerFacts Ledger { get; init; }

    /// <summary>The latest probe results; null until the first round ends.</summary>
    public ImmutableDictionary<ObjectId, NodeSign>? Nodes { get; init; }

    /// <summary>Blobs read and stored; null while nothing is measured.</summary>
    public Traffic? Traffic { get; init; }

    /// <summary>Whether a gateway runs in this process, whose traffic can be counted.</summary>
    public bool HasGateway { get; init; }

    /// <summary>The activity since the process started, oldest first.</summary>
    public ImmutableArray<TrendPoint> Trends { get; init; } = [];

    /// <summary>Epochs that have ended.</summary>
    public EpochHistory History { get; init; } = EpochHistory.Empty;

    /// <summary>The reason why this process cannot follow the ledger, or null.</summary>
    public string? Trouble { get; init; }

    /// <summary>The state of ordering by the committee; null while one operator orders.</summary>
    internal ConsensusBody? Consensus { get; init; }

    /// <summary>Why this process's ledger is, or may be, outdated; null if it is current.</summary>
    internal string? Outdated { get; init; }

    /// <summary>Says which storage challenge was not held; null if the last one was.</summary>
    internal string? MissedChallenge { get; init; }

    /// <summary>What runs out, the most urgent first; null until the cluster has been asked.</summary>
    internal OutlookBody[]? Outlook { get; init; } = [];

    /// <summary>The problems of the cluster's processes, named as in <c>/health</c>.</summary>
    internal string[] Problems { get; init; } = [];

    /// <summary>How many more disks with slivers may fail; null if the disks are unknown.</summary>
    internal ToleranceBody? DiskTolerance { get; init; }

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

    /// <summary>Whether this process serves requests of users.</summary>
    internal bool HasTraffic => HasGateway || Trends.Any(static point => point.Counts.S3 > 0);

    /// <summary>Requests that failed with a server error in the last stretch of time, up to an hour.</summary>
    internal long CountErrors(TimeSpan span) =>
        Recent.Where(point => point.Ended > Recent[^1].Ended - span).Sum(static point => point.Counts.ServerErrors);

    /// <summary>The role of an account, or the node that it acts for; null if it is unknown.</summary>
    internal string? NameOf(Address account) => AccountNames.GetValueOrDefault(account)
        ?? (Ledger.NodeAccounts.TryGetValue(account, out ObjectId node) ? Ledger.NameOf(node) : null)
        ?? (account == Ledger.Genesis.Foundation ? Treasury : null);

    /// <summary>The account with this role.</summary>
    internal Address? FindAccount(string name) => name.Equals(Treasury, StringComparison.OrdinalIgnoreCase)
        ? Ledger.Genesis.Foundation
        : AccountNames.Where(known => name.Equals(known.Value, StringComparison.OrdinalIgnoreCase))
            .Select(static known => (Address?)known.Key).FirstOrDefault();

    /// <summary>A node's probe result; null when it was not asked yet, or is in no committee.</summary>
    public NodeSign? SignOf(ObjectId node) => Nodes?.GetValueOrDefault(node);
}

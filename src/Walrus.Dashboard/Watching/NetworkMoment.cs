using System.Collections.Immutable;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Dashboard.Watching;

/// <summary>Everything that the dashboard knows at one moment. What people see is computed from it, and from nothing else.</summary>
public sealed record NetworkMoment
{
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

    /// <summary>A node's probe result; null when it was not asked yet, or is in no committee.</summary>
    public NodeSign? SignOf(ObjectId node) => Nodes?.GetValueOrDefault(node);
}

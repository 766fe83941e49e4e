using Walrus.Client.Json;
using Walrus.Client.StorageNodes;

namespace Walrus.Runtime.Operations.Health;

/// <summary>What a storage node contributes to the <see cref="Margin"/>.</summary>
/// <param name="Shards">The number of shards that the ledger assigns to the node.</param>
internal sealed record MemberState(string Name, int Shards, bool Responds = true)
{
    /// <summary>How many of the node's shards are missing data.</summary>
    public int Incomplete { get; init; }

    /// <summary>The node's problems, as named in <see cref="NodeHandicaps"/>.</summary>
    public string[] Problems { get; init; } = [];

    /// <summary>Whether the node has blobs left to check or to heal.</summary>
    public bool HasRepairs { get; init; }

    /// <summary>Whether the node is fetching shards from their former owners, and has not found any of its shards to lack data.</summary>
    public bool IsFetching { get; init; }

    /// <summary>Whether the node is recovering or has fallen behind the ledger, and therefore does not know which blobs it lacks.</summary>
    public bool IsOutdated { get; init; }

    public int Held => Responds ? Shards - Incomplete : 0;

    public bool Votes => Responds && !Problems.Any(NodeHandicaps.StopsVotes);

    public bool AcceptsUploads => Responds && !Problems.Any(NodeHandicaps.StopsUploads);

    /// <summary>Whether the node returns the slivers that it has.</summary>
    public bool ReturnsData => Responds && !Problems.Any(NodeHandicaps.StopsReads);

    public bool ServesReads => ReturnsData && !IsOutdated;

    /// <summary>Returns a copy in which the shards that the other nodes have refuted do not count as holding their data.</summary>
    public MemberState After(FailedProofBody? proof) => proof is { IsRepaired: false, Refuted: > 0 }
        ? this with { Incomplete = Math.Max(Incomplete, Math.Min(proof.Refuted, Shards)), HasRepairs = true, IsFetching = false }
        : this;

    /// <summary>Creates the state from a node's health report. Pass null as the report if the node does not respond.</summary>
    public static MemberState Of(string name, int shards, NodeHealth? health) => health is null
        ? new MemberState(name, shards, Responds: false)
        : new MemberState(name, shards)
        {
            Incomplete = health.CountIncomplete(shards),
            Problems = health.Problems,
            HasRepairs = health.EventProgress.Pending > 0,
            IsFetching = health.ShardSummary is { InTransfer: > 0, InRecovery: 0 },
            IsOutdated = health.IsRecovering,
        };
}

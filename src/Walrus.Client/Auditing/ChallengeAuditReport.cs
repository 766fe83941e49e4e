using System.Collections.Immutable;
using Walrus.Core;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Auditing;

/// <summary>A transcript contradicts itself: what it says of a challenge does not come out of what it shows.</summary>
public sealed class ChallengeAuditException : ProtocolException
{
    internal ChallengeAuditException(string message) : base(message) { }
}

/// <summary>The result of a shard in an epoch's challenge.</summary>
public enum ShardOutcome
{
    /// <summary>It committed to answers that were not refuted.</summary>
    Proven,

    /// <summary>It committed to none.</summary>
    NotCommitted,

    /// <summary>Shards that cannot all be faulty disputed its answers.</summary>
    Refuted,
}

/// <summary>An audit's finding for one shard.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Node">Who held it.</param>
/// <param name="Outcome">What it proved.</param>
/// <param name="IsPaid">Whether it was paid.</param>
/// <param name="Reason">A human-readable reason.</param>
public sealed record ShardFinding(ShardIndex Shard, ObjectId Node, ShardOutcome Outcome, bool IsPaid, string Reason);

/// <summary>The findings of an audit.</summary>
/// <param name="NetworkId">The network.</param>
/// <param name="Epoch">The epoch.</param>
/// <param name="Rounds">Rounds that were opened.</param>
/// <param name="Applied">Whether unproven shards went unpaid: not, if they were more than half.</param>
/// <param name="Shards">The shards, ascending.</param>
public sealed record ChallengeAuditReport(Bytes32 NetworkId, Epoch Epoch, int Rounds, bool Applied, ImmutableArray<ShardFinding> Shards);

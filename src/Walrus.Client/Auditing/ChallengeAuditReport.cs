using System.Collections.Immutable;
using Walrus.Core;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Auditing;

/// <summary>Thrown when the results in a challenge transcript do not follow from its evidence.</summary>
internal sealed class ChallengeAuditException : ProtocolException
{
    internal ChallengeAuditException(string message) : base(message) { }
}

/// <summary>The result of a shard in an epoch's challenge.</summary>
internal enum ShardOutcome
{
    /// <summary>The shard committed to answers that were not refuted.</summary>
    Proven,

    /// <summary>The shard did not commit to any answers.</summary>
    NotCommitted,

    /// <summary>The shard's answers were disputed by more shards than can be faulty.</summary>
    Refuted,
}

/// <summary>An audit's finding for one shard.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Node">The node that held the shard.</param>
/// <param name="Outcome">The shard's result in the challenge.</param>
/// <param name="IsPaid">Whether the shard was paid.</param>
/// <param name="Reason">A human-readable reason.</param>
internal sealed record ShardFinding(ShardIndex Shard, ObjectId Node, ShardOutcome Outcome, bool IsPaid, string Reason);

/// <summary>The findings of an audit.</summary>
/// <param name="NetworkId">The network.</param>
/// <param name="Epoch">The epoch.</param>
/// <param name="Rounds">The number of rounds that were opened.</param>
/// <param name="Applied">Whether unproven shards went unpaid. False if more than half of all shards were unproven.</param>
/// <param name="Shards">The finding for each shard, in ascending order.</param>
internal sealed record ChallengeAuditReport(Bytes32 NetworkId, Epoch Epoch, int Rounds, bool Applied, ImmutableArray<ShardFinding> Shards);

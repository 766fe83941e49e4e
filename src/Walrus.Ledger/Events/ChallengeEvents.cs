using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;

namespace Walrus.Ledger.Events;

/// <summary>A member revealed its nonce in a storage challenge.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Round">The round.</param>
/// <param name="Node">The node.</param>
[Event(116)]
internal sealed partial record ChallengeNonceRevealed(Epoch Epoch, byte Round, ObjectId Node) : EventBody;

/// <summary>A round of a storage challenge was opened.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Round">The round.</param>
/// <param name="Seed">The seed that determines which blobs are challenged.</param>
/// <param name="Eligible">The number of eligible blobs (M).</param>
/// <param name="Windows">The number of windows (K).</param>
/// <param name="CommitByMs">The round's deadline, in Unix milliseconds.</param>
[Event(117)]
public sealed partial record ChallengeOpened(
    Epoch Epoch, byte Round, ChallengeSeed Seed, ulong Eligible, uint Windows, ulong CommitByMs) : EventBody;

/// <summary>A member committed to its answers.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Round">The round.</param>
/// <param name="Node">The node.</param>
/// <param name="Shards">The shards that the commitments cover.</param>
[Event(118)]
public sealed partial record ChallengeAnswersCommitted(
    Epoch Epoch, byte Round, ObjectId Node, ImmutableArray<ShardIndex> Shards) : EventBody;

/// <summary>A member disputed the answers of other members.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The member that checked the answers.</param>
/// <param name="Shards">The shards whose answers are disputed.</param>
/// <param name="Refuted">The shards that are now refuted, because this dispute raised the weight against them above f.</param>
[Event(119)]
public sealed partial record ChallengeDisputed(
    Epoch Epoch, ObjectId Node, ImmutableArray<ShardIndex> Shards, ImmutableArray<ShardIndex> Refuted) : EventBody;

/// <summary>The storage challenge of an epoch was settled.</summary>
/// <param name="Epoch">The epoch that ended.</param>
/// <param name="Applied">
/// Whether the results affect rewards. If false, the cause was a fault rather than cheating, and operators should investigate.
/// </param>
/// <param name="Members">The outcome for each member, in certificate order.</param>
[Event(125)]
public sealed partial record ChallengeSettled(Epoch Epoch, bool Applied, ImmutableArray<ChallengeOutcome> Members) : EventBody;

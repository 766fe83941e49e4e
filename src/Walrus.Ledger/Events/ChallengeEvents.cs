using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;

namespace Walrus.Ledger.Events;

/// <summary>A member revealed its nonce in a storage challenge.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="Round">The round.</param>
/// <param name="Node">The node.</param>
[Event(116)]
public sealed partial record ChallengeNonceRevealed(Epoch Epoch, byte Round, ObjectId Node) : EventBody;

/// <summary>A round of a storage challenge was opened.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="Round">The round.</param>
/// <param name="Seed">Decides on what is asked.</param>
/// <param name="Eligible">M, how many blobs might have been.</param>
/// <param name="Windows">K, how many windows are laid over them.</param>
/// <param name="CommitByMs">When the round is over at the latest, in milliseconds since 1970.</param>
[Event(117)]
public sealed partial record ChallengeOpened(
    Epoch Epoch, byte Round, ChallengeSeed Seed, ulong Eligible, uint Windows, ulong CommitByMs) : EventBody;

/// <summary>A member committed to its answers.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="Round">The round.</param>
/// <param name="Node">The node.</param>
/// <param name="Shards">For which shards.</param>
[Event(118)]
public sealed partial record ChallengeAnswersCommitted(
    Epoch Epoch, byte Round, ObjectId Node, ImmutableArray<ShardIndex> Shards) : EventBody;

/// <summary>A member says that others' answers are wrong.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="Node">The member that compared them.</param>
/// <param name="Shards">Whose answers.</param>
/// <param name="Refuted">Those of them that more than f shards dispute since now.</param>
[Event(119)]
public sealed partial record ChallengeDisputed(
    Epoch Epoch, ObjectId Node, ImmutableArray<ShardIndex> Shards, ImmutableArray<ShardIndex> Refuted) : EventBody;

/// <summary>The storage challenge of an epoch was settled.</summary>
/// <param name="Epoch">The epoch that ended.</param>
/// <param name="Applied">Whether it has consequences; if not, something else is wrong than cheating: an alarm for operators.</param>
/// <param name="Members">What became of each member, in certificate order.</param>
[Event(125)]
public sealed partial record ChallengeSettled(Epoch Epoch, bool Applied, ImmutableArray<ChallengeOutcome> Members) : EventBody;

using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Execution;

namespace Walrus.Ledger.Commands;

/// <summary>Reveals a member's nonce once the reads have stopped.</summary>
/// <param name="Node">The node; the sender is its account.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Round">The round that runs.</param>
/// <param name="Signature">96-byte signature over <see cref="Core.Messages.ChallengeNonceMessage"/>.</param>
[Command(120)]
public sealed partial record RevealNonce(
    ObjectId Node, Epoch Epoch, byte Round, [FixedLength(BlsSignature.Length)] ReadOnlyMemory<byte> Signature) : Command
{
    internal override void Execute(TransactionContext context) => ChallengeRules.Reveal(context, this);
}

/// <summary>Opens a round, which makes its question public.</summary>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Round">The round that runs.</param>
/// <param name="Preimage">The next element of the hash chain, backwards.</param>
[Command(121)]
public sealed partial record OpenChallenge(Epoch Epoch, byte Round, Bytes32 Preimage) : Command
{
    internal override void Execute(TransactionContext context) => ChallengeRules.Open(context, this);
}

/// <summary>Commits a member to its answers, once an epoch.</summary>
/// <param name="Node">The node; the sender is its account.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Round">The round that runs.</param>
/// <param name="Commitments">By ascending shard; without those that the node cannot answer for.</param>
[Command(122)]
public sealed partial record CommitAnswers(ObjectId Node, Epoch Epoch, byte Round, ImmutableArray<ShardCommitment> Commitments) : Command
{
    internal override void Execute(TransactionContext context) => ChallengeRules.Commit(context, this);
}

/// <summary>Says that others' answers are wrong.</summary>
/// <param name="Node">The member that compared them; the sender is its account.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Shards">Whose answers, ascending.</param>
[Command(123)]
public sealed partial record DisputeAnswers(ObjectId Node, Epoch Epoch, ImmutableArray<ShardIndex> Shards) : Command
{
    internal override void Execute(TransactionContext context) => ChallengeRules.Dispute(context, this);
}

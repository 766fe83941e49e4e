using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Execution;

namespace Walrus.Ledger.Commands;

/// <summary>Reveals a member's nonce after reads have been paused.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Round">The round in progress.</param>
/// <param name="Signature">A 96-byte signature over <see cref="Core.Messages.ChallengeNonceMessage"/>.</param>
[Command(120)]
internal sealed partial record RevealNonce(
    ObjectId Node, Epoch Epoch, byte Round, [FixedLength(BlsSignature.Length)] ReadOnlyMemory<byte> Signature) : Command
{
    internal override void Execute(TransactionContext context) => ChallengeRules.Reveal(context, this);
}

/// <summary>Opens a round, which reveals which blobs are challenged.</summary>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Round">The round in progress.</param>
/// <param name="Preimage">The next element of the hash chain, which is revealed in reverse order.</param>
[Command(121)]
internal sealed partial record OpenChallenge(Epoch Epoch, byte Round, Bytes32 Preimage) : Command
{
    internal override void Execute(TransactionContext context) => ChallengeRules.Open(context, this);
}

/// <summary>Submits a member's commitments to its answers. A member can do this once per epoch.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Round">The round in progress.</param>
/// <param name="Commitments">The commitments, ordered by shard. Shards that the node cannot answer for are omitted.</param>
[Command(122)]
internal sealed partial record CommitAnswers(ObjectId Node, Epoch Epoch, byte Round, ImmutableArray<ShardCommitment> Commitments) : Command
{
    internal override void Execute(TransactionContext context) => ChallengeRules.Commit(context, this);
}

/// <summary>Reports that the answers of other members are wrong.</summary>
/// <param name="Node">The member that checked the answers. The sender must be its account.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Shards">The shards whose answers are disputed, in ascending order.</param>
[Command(123)]
internal sealed partial record DisputeAnswers(ObjectId Node, Epoch Epoch, ImmutableArray<ShardIndex> Shards) : Command
{
    internal override void Execute(TransactionContext context) => ChallengeRules.Dispute(context, this);
}

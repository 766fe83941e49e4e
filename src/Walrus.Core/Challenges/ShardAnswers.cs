using System.Collections.Immutable;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>A shard's answer: one hash with every shard, itself included.</summary>
/// <param name="Shard">s.</param>
/// <param name="Answers">answer(s, 0) … answer(s, n − 1).</param>
public sealed record ShardAnswers(ShardIndex Shard, ImmutableArray<Bytes32> Answers)
{
    /// <summary>The answer with another shard; that one's answer with this shard is the same.</summary>
    public Bytes32 this[ShardIndex other] => Answers[other.Value];

    /// <summary>The shard's commitment on the ledger.</summary>
    public Bytes32 ComputeCommitment()
    {
        Blake2b256Hasher hasher = new();
        hasher.Update("wal-pos/2/commitment"u8);
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        foreach (Bytes32 answer in Answers)
        {
            answer.CopyTo(bytes);
            hasher.Update(bytes);
        }

        return hasher.Finish();
    }
}

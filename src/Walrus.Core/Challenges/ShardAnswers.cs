using System.Collections.Immutable;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>The answers of a shard: one hash for every shard, including itself.</summary>
/// <param name="Shard">The answering shard, s.</param>
/// <param name="Answers">The hashes answer(s, 0) to answer(s, n − 1).</param>
public sealed record ShardAnswers(ShardIndex Shard, ImmutableArray<Bytes32> Answers)
{
    /// <summary>Gets the answer for another shard. It equals that shard's answer for this shard.</summary>
    public Bytes32 this[ShardIndex other] => Answers[other.Value];

    /// <summary>Computes the commitment that the shard records on the ledger.</summary>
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

using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>The answers of a shard: one hash for every shard, including itself.</summary>
/// <param name="Shard">The answering shard, s.</param>
/// <param name="Answers">The hashes answer(s, 0) to answer(s, n − 1).</param>
internal sealed record ShardAnswers(ShardIndex Shard, ImmutableArray<Bytes32> Answers)
{
    /// <summary>The shard's symbols of column blobs, or null if the round samples no such blob.</summary>
    internal CompactAnswer? Compact { get; init; }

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

        if (Compact is not null)
            hasher.Update(Compact.Hash.ToArray());
        return hasher.Finish();
    }

    /// <summary>Returns the form in which a node serves the answers.</summary>
    internal byte[] ToBytes()
    {
        BcsWriter writer = new(Answers.Length * Bytes32.Length);
        foreach (Bytes32 answer in Answers)
            writer.Bytes32(answer);
        Compact?.Write(writer);
        return writer.ToArray();
    }

    /// <exception cref="BcsException">The bytes are truncated or malformed.</exception>
    internal static ShardAnswers FromBytes(ShardIndex shard, int shards, ReadOnlySpan<byte> bytes)
    {
        BcsReader reader = new(bytes);
        Bytes32[] answers = new Bytes32[shards];
        for (int i = 0; i < shards; i++)
            answers[i] = reader.Bytes32();
        CompactAnswer? compact = reader.Remaining > 0 ? CompactAnswer.Read(ref reader) : null;
        reader.End();
        return new ShardAnswers(shard, [.. answers]) { Compact = compact };
    }
}

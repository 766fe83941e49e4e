using System.Buffers.Binary;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>Defines a challenge answer, which is the hash of the values that two shards have in common.</summary>
internal static class AnswerFormat
{
    /// <summary>The length in bytes of the header that precedes the values.</summary>
    internal const int HeaderLength = 16 + Bytes32.Length + 2 * sizeof(ushort);

    /// <summary>Computes the answer for a pair of shards. The result does not depend on the order of the shards.</summary>
    public static Bytes32 Answer(Bytes32 seed, ShardIndex one, ShardIndex other, ReadOnlySpan<byte> values)
    {
        Span<byte> header = stackalloc byte[HeaderLength];
        WriteHeader(seed, one, other, header);
        Blake2b256Hasher hasher = new();
        hasher.Update(header);
        hasher.Update(values);
        return hasher.Finish();
    }

    /// <summary>Writes the header that precedes the values.</summary>
    internal static void WriteHeader(Bytes32 seed, ShardIndex one, ShardIndex other, Span<byte> header)
    {
        "wal-pos/2/answer"u8.CopyTo(header);
        seed.CopyTo(header[16..]);
        BinaryPrimitives.WriteUInt16LittleEndian(header[(16 + Bytes32.Length)..], Math.Min(one.Value, other.Value));
        BinaryPrimitives.WriteUInt16LittleEndian(header[(18 + Bytes32.Length)..], Math.Max(one.Value, other.Value));
    }
}

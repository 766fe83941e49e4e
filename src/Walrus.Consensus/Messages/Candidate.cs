using System.Buffers.Binary;
using System.Security.Cryptography;
using Walrus.Consensus.Committees;

namespace Walrus.Consensus.Messages;

/// <summary>A proposed or decided block. Only the host interprets the block's body.</summary>
/// <param name="Envelope">The block's envelope, which votes refer to.</param>
/// <param name="TimestampMs">The ledger time in the block's header.</param>
/// <param name="Body">The encoded block.</param>
internal sealed record Candidate(Envelope Envelope, long TimestampMs, ReadOnlyMemory<byte> Body)
{
    /// <summary>The hash that identifies the block in votes (id(v) in the Tendermint paper).</summary>
    public Digest Id => Envelope.Hash;
}

/// <summary>A block's header hash, and the member and round that first proposed it (consensus 3).</summary>
internal sealed class Envelope(Digest header, NodeId proposer, int round)
{
    public Digest Header => header;

    public NodeId Proposer => proposer;

    public int Round => round;

    public Digest Hash { get; } = HashOf(header, proposer, round);

    private static Digest HashOf(Digest header, NodeId proposer, int round)
    {
        ReadOnlySpan<byte> tag = "walrus-cloud/envelope/1"u8;
        Span<byte> bytes = stackalloc byte[tag.Length + (2 * Digest.Length) + sizeof(int)];
        tag.CopyTo(bytes);
        header.Write(bytes[tag.Length..]);
        proposer.Value.Write(bytes[(tag.Length + Digest.Length)..]);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[^sizeof(int)..], round);
        return Digest.Read(SHA256.HashData(bytes));
    }
}

/// <summary>A hash or id of 32 bytes.</summary>
internal readonly record struct Digest(UInt128 High, UInt128 Low)
{
    public const int Length = 32;

    public static Digest Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes[(Length / 2)..]));

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt128BigEndian(bytes, High);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[(Length / 2)..], Low);
    }

    public override string ToString() => $"{High:x32}{Low:x32}";
}

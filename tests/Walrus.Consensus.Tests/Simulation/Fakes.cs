using System.Buffers.Binary;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Tests.Simulation;

/// <summary>
/// A fast fake signature scheme that supports aggregation, like BLS. A signature is a hash of the key and the message, and an aggregate
/// signature is the sum of the individual signatures.
/// </summary>
internal sealed class FakeSignatures(int key) : ISignatureScheme
{
    public int Checks { get; private set; }

    /// <summary>Whether to produce invalid signatures.</summary>
    public bool Garbles { get; set; }

    public static NodeId IdOf(int key) => new(new Digest(0, (uint)key));

    public static int KeyOf(NodeId node) => (int)node.Value.Low;

    public static ulong Mix(ulong first, ulong second)
    {
        ulong mixed = (first ^ (second * 0x9E3779B97F4A7C15)) * 0xD6E8FEB86659FD93;
        mixed = (mixed ^ (mixed >> 32)) * 0xD6E8FEB86659FD93;
        return mixed ^ (mixed >> 29);
    }

    public static ulong Hash(ReadOnlySpan<byte> bytes)
    {
        ulong hash = (ulong)bytes.Length;
        for (; bytes.Length >= 8; bytes = bytes[8..])
            hash = Mix(hash, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (byte next in bytes)
            hash = Mix(hash, next);
        return hash;
    }

    public byte[] Sign(ReadOnlySpan<byte> message) => BitConverter.GetBytes(Mix(Hash(message), (ulong)key) + (Garbles ? 1UL : 0));

    public bool Verify(ValidatorSet validators, ReadOnlySpan<int> signers, ReadOnlySpan<byte> message, byte[] signature)
    {
        Checks++;
        ulong hash = Hash(message), sum = 0;
        foreach (int signer in signers)
            sum += Mix(hash, (ulong)KeyOf(validators.Members[signer].Id));
        return signature.Length == 8 && sum == BitConverter.ToUInt64(signature);
    }

    public byte[]? Aggregate(IReadOnlyList<byte[]> signatures) =>
        signatures.All(static signature => signature.Length == 8)
            ? BitConverter.GetBytes(signatures.Aggregate(0UL, static (sum, signature) => sum + BitConverter.ToUInt64(signature)))
            : null;
}

/// <summary>A ledger whose headers commit to the previous header, the timestamp and the body.</summary>
internal sealed class FakeLedger : IBlockValidator
{
    public Digest Head { get; set; }

    public Digest HeaderOf(long timestampMs, ReadOnlySpan<byte> body) =>
        new(0, FakeSignatures.Mix(FakeSignatures.Mix((ulong)Head.Low, (ulong)timestampMs), FakeSignatures.Hash(body)));

    public bool IsValid(Candidate block) => block.Envelope.Header == HeaderOf(block.TimestampMs, block.Body.Span);
}

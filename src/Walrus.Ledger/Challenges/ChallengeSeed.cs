using Walrus.Core.Bcs;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Hashing;

namespace Walrus.Ledger.Challenges;

/// <summary>The seed (R) that determines which blobs are challenged. It is unknown until the nodes have paused reads.</summary>
[BcsRecord]
public readonly partial record struct ChallengeSeed(Bytes32 Bytes) : IBcs<ChallengeSeed>
{
    private const string WindowTag = "wal-pos/1";
    private const string SeedTag = "wal-pos/2/seed";

    /// <summary>Computes the seed of a round.</summary>
    /// <param name="preimage">The element of the hash chain that opened the round.</param>
    /// <param name="signatures">The nonces revealed before the opening, which are 96-byte signatures ordered by node id.</param>
    public static ChallengeSeed OfRound(Bytes32 preimage, IEnumerable<ReadOnlyMemory<byte>> signatures)
    {
        ArgumentNullException.ThrowIfNull(signatures);
        BcsWriter writer = new();
        writer.Bytes32(preimage);
        foreach (ReadOnlyMemory<byte> signature in signatures)
            writer.Fixed(signature.Span);
        return new ChallengeSeed(LedgerHash.Tagged(SeedTag, writer.Written.Span));
    }

    /// <summary>Computes a seed from a preimage and 32-byte nonces. The ledger does not use this construction.</summary>
    /// <param name="preimage">The element whose hash was published in advance.</param>
    /// <param name="nonces">The nonces, ordered by node id.</param>
    [Obsolete("Nonces are signatures: use OfRound.")]
    public static ChallengeSeed Of(Bytes32 preimage, IEnumerable<Bytes32> nonces)
    {
        ArgumentNullException.ThrowIfNull(nonces);
        BcsWriter writer = new();
        writer.Bytes32(preimage);
        foreach (Bytes32 nonce in nonces)
            writer.Bytes32(nonce);
        return new ChallengeSeed(LedgerHash.Of(writer.Written.Span));
    }

    /// <summary>Computes the hash of the seed.</summary>
    [Obsolete("Nothing names the hash of a seed: the ledger publishes the seed.")]
    public Bytes32 ComputeHash() => Blake2b256.Hash(Bytes.ToArray());

    /// <summary>
    /// Returns the start of a window, which is <c>B2b("wal-pos/1" ‖ R ‖ epoch u32 ‖ lane u16 ‖ index u32)</c> as a big-endian integer.
    /// </summary>
    public Bytes32 WindowStart(Epoch epoch, ChallengeLane lane, uint index)
    {
        BcsWriter writer = new();
        writer.Bytes32(Bytes);
        writer.U32(epoch.Value);
        writer.U16(lane.Value);
        writer.U32(index);
        return LedgerHash.Tagged(WindowTag, writer.Written.Span);
    }
}

using Walrus.Core.Bcs;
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

    /// <summary>
    /// Returns the start of a window, which is <c>B2b("wal-pos/1" ‖ R ‖ epoch u32 ‖ lane u16 ‖ index u32)</c> as a big-endian integer.
    /// </summary>
    internal Bytes32 WindowStart(Epoch epoch, ChallengeLane lane, uint index)
    {
        BcsWriter writer = new();
        writer.Bytes32(Bytes);
        writer.U32(epoch.Value);
        writer.U16(lane.Value);
        writer.U32(index);
        return LedgerHash.Tagged(WindowTag, writer.Written.Span);
    }
}

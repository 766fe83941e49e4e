using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Walrus.Core.Hashing;

/// <summary>
/// Hashes many messages of equal length at once. There is one implementation per vector width, and all produce the same digests. The widest
/// supported implementation is selected at startup.
/// </summary>
internal abstract unsafe class LaneHasher
{
    /// <summary>The implementations that this processor supports, from narrowest to widest.</summary>
    public static readonly LaneHasher[] Available = Detect();

    /// <summary>The widest implementation in <see cref="Available"/>.</summary>
    public static readonly LaneHasher Best = Available[^1];

    /// <summary>
    /// Returns the fastest implementation for <paramref name="count"/> messages. A single message does not benefit from SIMD.
    /// </summary>
    public static LaneHasher For(int count) => count == 1 ? Available[0] : Best;

    /// <summary>The display name of the implementation.</summary>
    public abstract string Name { get; }

    /// <summary>Hashes leaves. Digest i is the hash of a zero byte followed by symbol i.</summary>
    public abstract void HashLeaves(in SymbolBatch symbols, byte* digests);

    /// <summary>Absorbs slices of longer symbols into <paramref name="states"/>. See <see cref="Merkle.LeafStates"/>.</summary>
    public abstract void AbsorbLeaves(in SymbolBatch slices, long offset, byte* states);

    /// <summary>Absorbs the last slices of longer symbols into <paramref name="states"/>, and writes the digests.</summary>
    public abstract void FinishLeaves(in SymbolBatch slices, long offset, byte* states, byte* digests);

    /// <summary>
    /// Hashes inner nodes. Parent i is the hash of the byte 0x01, left child i and right child i. The strides are in bytes. A parent may
    /// overwrite its own children or earlier children.
    /// </summary>
    public abstract void HashInner(byte* lefts, nint leftStride, byte* rights, nint rightStride, int count, byte* parents);

    /// <summary>
    /// Absorbs whole blocks of unprefixed messages into <paramref name="states"/>. None of the blocks may be the last of its message.
    /// </summary>
    public abstract void AbsorbBlocks(in SymbolBatch blocks, long offset, byte* states);

    /// <summary>
    /// Absorbs the last 1 to 128 bytes of unprefixed messages into <paramref name="states"/>, and writes the digests. Each tail must be
    /// padded with zeros to 128 bytes.
    /// </summary>
    public abstract void FinishBlocks(in SymbolBatch tails, long offset, byte* states, byte* digests);

    private static LaneHasher[] Detect()
    {
        LaneHasher scalar = new WideHasher<ulong, ScalarLanes>("scalar");
        if (!Avx2.IsSupported)
            return [scalar];
        LaneHasher avx2 = new WideHasher<Vector256<ulong>, Avx2Lanes>("AVX2, 4 lanes");
        return Avx512F.IsSupported ? [scalar, avx2, new WideHasher<Vector512<ulong>, Avx512Lanes>("AVX-512, 8 lanes")] : [scalar, avx2];
    }
}

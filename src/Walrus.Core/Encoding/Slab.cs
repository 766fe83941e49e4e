using Walrus.Core.ErasureCoding;

namespace Walrus.Core.Encoding;

/// <summary>
/// The same byte range within every symbol of a blob. A blob whose parity columns would need too much memory is encoded one slab at a time.
/// Other blobs use a single slab that covers whole symbols.
/// </summary>
/// <param name="FirstSlice">The index of the first slice.</param>
/// <param name="EndSlice">The index one past the last slice.</param>
/// <param name="Offset">The offset of the slab within a symbol.</param>
/// <param name="Size">The number of bytes of each symbol that the slab covers.</param>
internal readonly record struct Slab(int FirstSlice, int EndSlice, int Offset, int Size)
{
    /// <summary>The maximum number of bytes of parity columns to keep in memory.</summary>
    public const long MaxParity = 220L << 20;

    /// <summary>
    /// Splits a blob into slabs, in order. Each slab has at most <paramref name="maxParity"/> bytes of parity columns, but always at least
    /// one slice.
    /// </summary>
    public static Slab[] Of(BlobMatrix matrix, long maxParity)
    {
        LinePacking packing = new(matrix.SymbolSize, maxLines: 1);
        long sliceOfParity = (long)matrix.Rows * matrix.Parameters.MaxFaulty * packing.SliceSize;
        int slices = (int)Math.Clamp(maxParity / sliceOfParity, 1, packing.Slices);
        Slab[] slabs = new Slab[(packing.Slices + slices - 1) / slices];
        for (int i = 0; i < slabs.Length; i++)
        {
            int first = i * slices, end = Math.Min(first + slices, packing.Slices);
            slabs[i] = new Slab(first, end, packing.OffsetOf(first), packing.OffsetOf(end) - packing.OffsetOf(first));
        }

        return slabs;
    }
}

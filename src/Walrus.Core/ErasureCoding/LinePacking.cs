namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Determines how much of a matrix is encoded in one run: either several lines (rows or columns) of short symbols, or one slice of one line
/// of long symbols. Each position of the transform gets about <see cref="TargetBytes"/> bytes, which fills the vectors and keeps a run in
/// the L2 cache.
/// </summary>
internal readonly record struct LinePacking
{
    /// <summary>The target size of one position in bytes.</summary>
    public const int TargetBytes = 1024;

    // Slices are aligned to both the blocks of the wire format and the blocks of the hash function.
    private const int SliceUnit = 128;

    private readonly int _symbolSize;

    /// <summary>Chooses a packing with at most <paramref name="maxLines"/> lines per run.</summary>
    public LinePacking(int symbolSize, int maxLines, int targetBytes = TargetBytes)
    {
        _symbolSize = symbolSize;
        int slices = (symbolSize + targetBytes - 1) / targetBytes;
        SliceSize = slices == 1 ? symbolSize : RoundUp((symbolSize + slices - 1) / slices, SliceUnit);
        Slices = (symbolSize + SliceSize - 1) / SliceSize;
        Lines = Math.Clamp(targetBytes / symbolSize, 1, maxLines);
    }

    /// <summary>The number of lines in a run. It is 1 if there are several slices.</summary>
    public int Lines { get; init; }

    /// <summary>The number of slices per symbol.</summary>
    public int Slices { get; }

    /// <summary>The size in bytes of every slice except the last.</summary>
    public int SliceSize { get; }

    /// <summary>The maximum size in bytes of one position in a run.</summary>
    public int PositionSize => Lines * SliceSize;

    /// <summary>Returns the byte offset of a slice within its symbol. Passing the number of slices returns the symbol size.</summary>
    public int OffsetOf(int slice) => Math.Min(slice * SliceSize, _symbolSize);

    /// <summary>Returns the size of a slice in bytes.</summary>
    public int SizeOf(int slice) => OffsetOf(slice + 1) - OffsetOf(slice);

    private static int RoundUp(int value, int unit) => (value + unit - 1) / unit * unit;
}

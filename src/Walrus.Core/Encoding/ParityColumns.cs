using Walrus.Core.Buffers;

namespace Walrus.Core.Encoding;

/// <summary>
/// Buffers the recovery symbols of the source rows, which form columns k2 to n - 1 of the matrix, for one slab at a time. The last slab of
/// a blob may not fill the buffer.
/// </summary>
internal sealed unsafe class ParityColumns : IDisposable
{
    private readonly NativeMemoryBlock _memory;

    /// <summary>Allocates memory for <paramref name="rows"/> rows, with at most <paramref name="slabSize"/> bytes per symbol.</summary>
    public ParityColumns(int rows, int columns, int slabSize)
    {
        SymbolStride = slabSize;
        RowStride = (nint)columns * slabSize;
        _memory = NativePool.Rent(rows * RowStride);
    }

    /// <summary>The distance in bytes between consecutive columns.</summary>
    public int SymbolStride { get; }

    /// <summary>The distance in bytes between consecutive rows.</summary>
    public nint RowStride { get; }

    /// <summary>Returns the address of a symbol's slab. Columns are counted from k2, and the columns of a row are contiguous.</summary>
    public byte* Symbol(int row, int column) => _memory.Address + row * RowStride + (nint)column * SymbolStride;

    /// <inheritdoc/>
    public void Dispose() => _memory.Dispose();
}

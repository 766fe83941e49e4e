using Walrus.Client.Buffers;
using Walrus.Core.Buffers;
using Walrus.Core.Compact;

namespace Walrus.Client.Reading.Compact;

/// <summary>Consecutive rows of a column blob that are ready to be copied.</summary>
internal interface IRowWindow : IDisposable
{
    /// <summary>Returns the first bytes of a range, whose offset is relative to the window. They are valid until the next call.</summary>
    ReadOnlyMemory<byte> Read(int offset, int length);
}

/// <summary>Rows that have been decoded into one buffer.</summary>
internal sealed class DecodedRows(int capacity) : IRowWindow
{
    private const int PieceBytes = 1 << 20;

    private readonly NativeMemoryBlock _block = NativePool.Rent(capacity);

    public Memory<byte> Memory => _block.Slice(0, capacity);

    public ReadOnlyMemory<byte> Read(int offset, int length) => _block.Slice(offset, Math.Min(length, PieceBytes));

    public void Dispose() => _block.Dispose();
}

/// <summary>Unverified rows that are assembled from their source columns on demand, in pieces that fit in the processor's cache.</summary>
internal sealed class SourceRows : IRowWindow
{
    private const int PieceBytes = 256 << 10;

    private readonly PooledBytes _piece = PooledBytes.Rent(PieceBytes);
    private readonly FetchedSliver[] _owned;
    private readonly ReadOnlyMemory<byte>[] _columns;
    private readonly int _symbolSize;

    /// <summary>Takes ownership of the columns, which must include every column that will be read.</summary>
    public SourceRows(CompactGeometry geometry, FetchedColumns columns)
    {
        _owned = [.. columns.ByIndex.Values];
        columns.ByIndex.Clear();
        _symbolSize = geometry.SymbolSize;
        _columns = new ReadOnlyMemory<byte>[geometry.SourceColumns];
        foreach (FetchedSliver column in _owned)
            _columns[column.Sliver.Index.Value] = column.Sliver.Data;
    }

    public ReadOnlyMemory<byte> Read(int offset, int length)
    {
        Memory<byte> piece = _piece.Memory[..Math.Min(length, PieceBytes)];
        (int symbol, int skipped) = Math.DivRem(offset, _symbolSize);
        for (Span<byte> rest = piece.Span; !rest.IsEmpty; symbol++, skipped = 0)
        {
            (int row, int column) = Math.DivRem(symbol, _columns.Length);
            int count = Math.Min(_symbolSize - skipped, rest.Length);
            _columns[column].Span.Slice(row * _symbolSize + skipped, count).CopyTo(rest);
            rest = rest[count..];
        }

        return piece;
    }

    public void Dispose()
    {
        _owned.DisposeAll();
        _piece.Dispose();
    }
}

using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.ErasureCoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;

namespace Walrus.Core.Compact;

/// <summary>
/// Encodes a column blob in one pass. Each row is read, extended, hashed and written while it is in the CPU cache. Each thread has its own
/// instance.
/// </summary>
internal sealed unsafe class CompactEncoding : IUnitWorker, IDisposable
{
    private readonly CompactGeometry _geometry;
    private readonly IBlobSource _source;
    private readonly SliverOutput _output;
    private readonly CompactHashes? _hashes;
    private readonly int _firstBlock;
    private readonly bool _needsParity;
    private readonly CodeEncoder _encoder;
    private readonly NativeMemoryBlock _row;
    private readonly NativeMemoryBlock _leaves;

    private CompactEncoding(CompactGeometry geometry, IBlobSource source, SliverOutput output, CompactHashes? hashes, int firstBlock)
    {
        _firstBlock = firstBlock;
        _geometry = geometry;
        _source = source;
        _output = output;
        _hashes = hashes;
        _needsParity = hashes is not null || output.EndOfWanted(CompactGeometry.ColumnAxis, 0) > geometry.SourceColumns;
        _encoder = new CodeEncoder(geometry.Code, new PlaneLayout(geometry.SymbolSize / 2), TransformEngine.Best);
        _row = NativePool.Rent(geometry.Columns * geometry.SymbolSize);
        _leaves = NativePool.Rent(CompactHashes.BlockRows * LeavesLength);
    }

    private int LeavesLength => _geometry.Columns * Bytes32.Length;

    /// <summary>Writes the requested columns to the output. If <paramref name="hashes"/> is null, nothing is hashed.</summary>
    public static void Run(
        CompactGeometry geometry, IBlobSource source, SliverOutput output, CompactHashes? hashes, EncodingOptions options)
    {
        int units = (geometry.Rows + CompactHashes.BlockRows - 1) / CompactHashes.BlockRows;
        ProgressMeter? progress = ProgressMeter.For(options, geometry.BlobSize, units);
        ParallelWork.Run(units, options, () => new CompactEncoding(geometry, source, output, hashes, firstBlock: 0), progress);
    }

    /// <summary>
    /// Encodes a range of rows, and reads only that range from the source. The range must consist of whole blocks of
    /// <c>CompactHashes.BlockRows</c> rows, except at the end of the blob.
    /// </summary>
    public static void RunRows(
        CompactGeometry geometry, int first, int count, IBlobSource source, SliverOutput output, CompactHashes hashes,
        EncodingOptions options)
    {
        int units = (count + CompactHashes.BlockRows - 1) / CompactHashes.BlockRows;
        ParallelWork.Run(units, options, () => new CompactEncoding(geometry, source, output, hashes, first / CompactHashes.BlockRows));
    }

    public void Process(int unit)
    {
        int block = _firstBlock + unit, first = block * CompactHashes.BlockRows;
        int count = Math.Min(CompactHashes.BlockRows, _geometry.Rows - first);
        int size = _geometry.SymbolSize;
        Span<byte> symbols = _row.Span(0, _geometry.Columns * size);
        for (int i = 0; i < count; i++)
        {
            Read(first + i, symbols[.._geometry.RowLength]);
            if (_needsParity)
                Extend();
            if (_hashes is not null)
                MerkleHasher.HashLeaves(symbols, size, size, _geometry.Columns, _leaves.Span(i * LeavesLength, LeavesLength));
            Write(first + i, symbols);
        }

        _hashes?.Add(block, _leaves.Span(0, count * LeavesLength));
        _output.Complete();
    }

    public void Dispose()
    {
        _encoder.Dispose();
        _row.Dispose();
        _leaves.Dispose();
    }

    private void Read(int row, Span<byte> destination)
    {
        long start = (long)row * destination.Length;
        int available = (int)Math.Min(_geometry.BlobSize - start, destination.Length);
        if (available > 0)
            _source.Read(start, destination[..available]);
        destination[available..].Clear();
    }

    private void Extend()
    {
        int size = _geometry.SymbolSize;
        byte* parity = _row.Address + _geometry.RowLength;
        _encoder.Absorb(new StridedSymbols(_row.Address, size, lineStride: 0, size, lines: 1));
        for (int chunk = 0; chunk < _encoder.RecoveryChunks; chunk++)
        {
            (int recovery, int end) = _encoder.RecoveriesOf(chunk);
            for (byte* planes = _encoder.Produce(chunk); recovery < end; recovery++, planes += _encoder.Layout.Stride)
                SymbolPacker.Unpack(planes, planes + _encoder.Layout.Values, parity + recovery * size, size, size, count: 1);
        }
    }

    private void Write(int row, ReadOnlySpan<byte> symbols)
    {
        int size = _geometry.SymbolSize;
        for (int column = 0; column < _geometry.Columns; column++)
        {
            if (_output.Wants(CompactGeometry.ColumnAxis, column))
                _output.Write(CompactGeometry.ColumnAxis, column, row * size, symbols.Slice(column * size, size));
        }
    }
}

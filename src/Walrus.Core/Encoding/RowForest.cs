using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;

namespace Walrus.Core.Encoding;

/// <summary>
/// Builds the Merkle trees of all expanded rows from columns that complete in any order. For each block of eight columns, only the subtree
/// root of each row is kept. At 1000 shards, this needs an eighth of the memory of the leaves.
/// </summary>
internal sealed unsafe class RowForest : IUnitWorker, IDisposable
{
    /// <summary>The number of columns that are reduced to one node per row.</summary>
    public const int BlockColumns = 8;

    private const int BlockLevels = 3;

    private readonly NativeMemoryBlock _memory;
    private readonly int _rows;
    private readonly int _columns;
    private int _width;

    /// <summary>Creates the trees for <paramref name="rows"/> rows, each with <paramref name="columns"/> leaves.</summary>
    public RowForest(int rows, int columns)
    {
        _rows = rows;
        _columns = columns;
        _memory = NativePool.Rent(Blocks * ColumnSize);
    }

    private nint ColumnSize => (nint)_rows * Bytes32.Length;

    private int Blocks => (_columns + BlockColumns - 1) / BlockColumns;

    /// <summary>
    /// Adds the leaf digests of one block, in column-major order. The digests are used as scratch space and are overwritten.
    /// </summary>
    public void Add(int block, Span<byte> digests)
    {
        int columns = (int)(digests.Length / ColumnSize);
        MerkleColumns.Reduce(digests, _rows, columns, Math.Min(BlockLevels, MerkleColumns.Height(_columns)));
        digests[..(int)ColumnSize].CopyTo(Nodes(block, 1));
    }

    /// <summary>
    /// Returns the 32-byte root of each row, after every block has been added. The span is valid until this instance is disposed.
    /// </summary>
    public ReadOnlySpan<byte> Roots(EncodingOptions options)
    {
        for (_width = Blocks; _width > 1; _width = (_width + BlockColumns - 1) / BlockColumns)
        {
            int groups = (_width + BlockColumns - 1) / BlockColumns;
            ParallelWork.Run(groups, options, this);
            for (int group = 1; group < groups; group++)
                Nodes(group * BlockColumns, 1).CopyTo(Nodes(group, 1));
        }

        return Nodes(0, 1);
    }

    // Reduces one group of adjacent nodes on the current level.
    void IUnitWorker.Process(int unit)
    {
        int first = unit * BlockColumns, count = Math.Min(BlockColumns, _width - first);
        MerkleColumns.Reduce(Nodes(first, count), _rows, count, Math.Min(BlockLevels, MerkleColumns.Height(_width)));
    }

    /// <inheritdoc/>
    public void Dispose() => _memory.Dispose();

    private Span<byte> Nodes(int block, int count) => new(_memory.Address + block * ColumnSize, (int)(count * ColumnSize));
}

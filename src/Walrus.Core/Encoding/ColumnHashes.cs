using System.Runtime.InteropServices;
using Walrus.Core.Buffers;
using Walrus.Core.ErasureCoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Core.Encoding;

/// <summary>Computes the Merkle roots of all slivers from the leaf digests of all columns. The columns can be added in any order.</summary>
internal sealed unsafe class ColumnHashes : IDisposable
{
    private readonly RedStuffParameters _parameters;
    private readonly RowForest _rows;
    private readonly NativeMemoryBlock _columnRoots;
    private readonly NativeMemoryBlock? _states;
    private readonly int _statesSize;

    /// <summary>
    /// Creates an instance that receives whole columns or, if there are several slabs, one slab of each column at a time.
    /// </summary>
    public ColumnHashes(RedStuffParameters parameters, int slabs)
    {
        _parameters = parameters;
        _statesSize = LineLeaves.StatesSize(CodeShape.ForSliver(parameters, Axis.Secondary));
        if (slabs > 1)
            _states = NativePool.Rent((long)parameters.Shards * _statesSize);
        _rows = new RowForest(parameters.Shards, parameters.Shards);
        _columnRoots = NativePool.Rent((long)parameters.Shards * Bytes32.Length);
    }

    /// <summary>
    /// Returns the buffer that holds a column's partial leaf hashes between slabs. It is empty if there is only one slab.
    /// </summary>
    public Span<byte> StatesOf(int column) =>
        _states is null ? default : new Span<byte>(_states.Address + (nint)column * _statesSize, _statesSize);

    /// <summary>
    /// Adds the leaf digests of consecutive columns, starting at <paramref name="firstColumn"/>. Except at the end of the matrix, the
    /// columns must form whole blocks of the row trees. The digests are used as scratch space and are overwritten.
    /// </summary>
    public void Add(int firstColumn, int columns, LineLeaves leaves)
    {
        int columnSize = _parameters.Shards * Bytes32.Length;
        Span<byte> digests = leaves.Digests(columns);
        leaves.WriteRoots(ColumnRoots.Slice(firstColumn, columns));
        for (int i = 0; i < columns; i += RowForest.BlockColumns)
        {
            int count = Math.Min(RowForest.BlockColumns, columns - i);
            _rows.Add((firstColumn + i) / RowForest.BlockColumns, digests.Slice(i * columnSize, count * columnSize));
        }
    }

    /// <summary>Returns the blob's metadata. Call this after all columns have been added.</summary>
    public BlobMetadata ToMetadata(long unencodedLength, EncodingOptions options)
    {
        ReadOnlySpan<byte> rowRoots = _rows.Roots(options);
        SliverPairMetadata[] pairs = new SliverPairMetadata[_parameters.Shards];
        for (int p = 0; p < pairs.Length; p++)
        {
            Bytes32 primary = new(rowRoots.Slice(p * Bytes32.Length, Bytes32.Length));
            Bytes32 secondary = ColumnRoots[pairs.Length - 1 - p];
            pairs[p] = new SliverPairMetadata(primary, secondary);
        }

        return new BlobMetadata(EncodingType.RS2, (ulong)unencodedLength, ImmutableCollectionsMarshal.AsImmutableArray(pairs));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _rows.Dispose();
        _columnRoots.Dispose();
        _states?.Dispose();
    }

    private Span<Bytes32> ColumnRoots => new(_columnRoots.Address, _parameters.Shards);
}

using System.Runtime.InteropServices;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Metadata;

namespace Walrus.Core.Compact;

/// <summary>Builds a compact blob's metadata from the leaves of blocks of rows, which several threads may add in any order.</summary>
internal sealed class CompactHashes(CompactGeometry geometry) : IDisposable
{
    public const int BlockRows = RowForest.BlockColumns;

    // The forest is transposed here: it has a tree for each column, with a leaf for each row.
    private readonly RowForest _columnTrees = new(geometry.Columns, geometry.Rows);
    private readonly Bytes32[] _rowHashes = new Bytes32[geometry.Rows];

    /// <summary>Adds the leaf digests of a block, row after row. The digests are overwritten.</summary>
    public void Add(int block, Span<byte> leaves)
    {
        int stride = geometry.Columns * Bytes32.Length;
        Span<Bytes32> hashes = _rowHashes.AsSpan(block * BlockRows, leaves.Length / stride);
        MerkleHasher.HashLeaves(leaves, geometry.SourceColumns * Bytes32.Length, stride, hashes.Length, MemoryMarshal.AsBytes(hashes));
        _columnTrees.Add(block, leaves);
    }

    public BlobMetadata ToMetadata(EncodingOptions options)
    {
        ReadOnlySpan<Bytes32> roots = MemoryMarshal.Cast<byte, Bytes32>(_columnTrees.Roots(options));
        return new BlobMetadata((ulong)geometry.BlobSize, [.. roots], ImmutableCollectionsMarshal.AsImmutableArray(_rowHashes));
    }

    public void Dispose() => _columnTrees.Dispose();
}

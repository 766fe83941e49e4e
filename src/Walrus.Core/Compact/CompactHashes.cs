using Walrus.Core.Encoding;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Metadata;

namespace Walrus.Core.Compact;

/// <summary>Builds a column blob's metadata from the leaves of blocks of rows, which several threads may add in any order.</summary>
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
        Span<byte> digests = stackalloc byte[BlockRows * Bytes32.Length];
        MerkleHasher.HashLeaves(leaves, geometry.SourceColumns * Bytes32.Length, stride, hashes.Length, digests);
        Digests.Read(digests, hashes);
        _columnTrees.Add(block, leaves);
    }

    public BlobMetadata ToMetadata(EncodingOptions options)
    {
        Bytes32[] roots = new Bytes32[geometry.Columns];
        Digests.Read(_columnTrees.Roots(options), roots);
        return new BlobMetadata(geometry.Type, (ulong)geometry.BlobSize, [.. roots], [.. _rowHashes]);
    }

    public void Dispose() => _columnTrees.Dispose();
}

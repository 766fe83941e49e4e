using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Slivers;

namespace Walrus.Core.Compact;

/// <summary>Computes the Merkle trees of a column blob's columns.</summary>
internal static class CompactColumns
{
    // The number of messages that the widest hasher takes at once.
    private const int Lanes = 16;

    /// <summary>Returns the tree of a whole column. Its proof of leaf r is the Merkle path of the symbol in row r.</summary>
    public static MerkleTree TreeOf(Sliver column) => MerkleTree.FromLeaves(column.Data.Span, column.SymbolSize);

    /// <summary>Computes the roots of whole columns, which must have the geometry's length.</summary>
    public static Bytes32[] RootsOf(CompactGeometry geometry, IReadOnlyList<Sliver> columns, EncodingOptions options)
    {
        Bytes32[] roots = new Bytes32[columns.Count];
        int group = geometry.Rows < 4 * Lanes ? Lanes : 1;
        ParallelWork.Run((roots.Length + group - 1) / group, options, new Worker(geometry, columns, roots, group));
        return roots;
    }

    private sealed class Worker(CompactGeometry geometry, IReadOnlyList<Sliver> columns, Bytes32[] roots, int group) : IUnitWorker
    {
        public void Process(int unit)
        {
            int first = unit * group;
            int count = Math.Min(group, roots.Length - first);
            int length = count * geometry.Rows * Bytes32.Length;
            using NativeMemoryBlock leaves = NativePool.Rent(length);
            if (count == 1)
                HashAlone(first, leaves.Span(0, length));
            else
                HashTogether(first, count, leaves.Span(0, length));
        }

        private void HashAlone(int index, Span<byte> leaves)
        {
            MerkleHasher.HashLeaves(columns[index].Data.Span, geometry.SymbolSize, geometry.SymbolSize, geometry.Rows, leaves);
            roots[index] = MerkleHasher.RootOf(leaves);
        }

        // A short column has too few symbols to fill the hasher's lanes, so the same row of several columns is hashed at once.
        private void HashTogether(int first, int count, Span<byte> leaves)
        {
            int size = geometry.SymbolSize;
            Span<byte> symbols = stackalloc byte[count * size];
            for (int row = 0; row < geometry.Rows; row++)
            {
                for (int i = 0; i < count; i++)
                    columns[first + i].Data.Span.Slice(row * size, size).CopyTo(symbols[(i * size)..]);
                MerkleHasher.HashLeaves(symbols, size, size, count, leaves[(row * count * Bytes32.Length)..]);
            }

            MerkleColumns.RootsOf(leaves, count, geometry.Rows);
            Digests.Read(leaves, roots.AsSpan(first, count));
        }
    }
}

using Walrus.Core.Identifiers;

namespace Walrus.Core.Merkle;

/// <summary>
/// Hashes many trees of the same shape at once. Nodes are stored in column-major order, with node t of tree r at index t · trees + r. This
/// allows each level of all trees to be hashed in large batches, even if the trees are small.
/// </summary>
internal static class MerkleColumns
{
    /// <summary>Returns the number of levels above the leaves, which is the binary logarithm of the leaf count, rounded up.</summary>
    public static int Height(int leaves)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(leaves);
        return leaves == 1 ? 0 : System.Numerics.BitOperations.Log2((uint)leaves - 1) + 1;
    }

    /// <summary>
    /// Computes the roots of all trees and stores them at the start of <paramref name="nodes"/>. The rest is used as scratch space.
    /// </summary>
    /// <param name="nodes">The leaf digests in column-major order.</param>
    /// <param name="trees">The number of trees.</param>
    /// <param name="leaves">The number of leaves in each tree, which must be at least 1.</param>
    public static void RootsOf(Span<byte> nodes, int trees, int leaves) => Reduce(nodes, trees, leaves, Height(leaves));

    /// <summary>
    /// Hashes <paramref name="levels"/> levels upwards, leaving ⌈columns / 2^levels⌉ columns at the start of <paramref name="nodes"/>.
    /// Given 2^levels columns, or the last columns of larger trees, the result is the root of their subtree.
    /// </summary>
    /// <param name="nodes">
    /// Consecutive columns of one level, in column-major order. Everything after the result is used as scratch space.
    /// </param>
    /// <param name="trees">The number of trees.</param>
    /// <param name="columns">The number of nodes per tree, which must be at least 1.</param>
    /// <param name="levels">The number of levels to hash. At each level, an unpaired last column is paired with empty nodes.</param>
    /// <exception cref="ArgumentException"><paramref name="nodes"/> is too short.</exception>
    public static void Reduce(Span<byte> nodes, int trees, int columns, int levels)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(trees);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(columns);
        ArgumentOutOfRangeException.ThrowIfNegative(levels);
        if (nodes.Length < (long)trees * columns * Bytes32.Length)
            throw new ArgumentException($"{nodes.Length} bytes hold no {columns} columns of {trees} nodes.", nameof(nodes));
        int columnSize = trees * Bytes32.Length;
        for (; levels > 0; levels--)
        {
            for (int left = 0; left < columns; left += 2)
            {
                Span<byte> right = left + 1 < columns ? nodes.Slice((left + 1) * columnSize, columnSize) : default;
                MerkleHasher.HashInner(nodes.Slice(left * columnSize, columnSize), right, nodes.Slice(left / 2 * columnSize, columnSize));
            }

            columns = (columns + 1) / 2;
        }
    }
}

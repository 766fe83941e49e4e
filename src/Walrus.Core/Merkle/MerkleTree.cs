using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Merkle;

/// <summary>An immutable Merkle tree that keeps all of its nodes, so that it can produce proofs for its leaves.</summary>
internal sealed class MerkleTree
{
    private readonly byte[] _nodes;

    // The index in _nodes of each level's first node. A level of odd length is padded with an empty node.
    private readonly int[] _levels;

    private MerkleTree(int leafCount)
    {
        LeafCount = leafCount;
        _levels = new int[leafCount == 0 ? 0 : MerkleColumns.Height(leafCount) + 1];
        int total = 0;
        int nodes = leafCount;
        for (int level = 0; level < _levels.Length; level++)
        {
            _levels[level] = total;
            total = checked(total + nodes + nodes % 2);
            nodes = (nodes + 1) / 2;
        }

        _nodes = new byte[checked(total * Bytes32.Length)];
    }

    /// <summary>The number of leaves.</summary>
    public int LeafCount { get; }

    /// <summary>The root of the tree. For a tree without leaves, this is the empty node, which is 32 zero bytes.</summary>
    public Bytes32 Root => LeafCount == 0 ? default : Node(_levels[^1]);

    /// <summary>Builds a tree from contiguous leaves of equal size.</summary>
    /// <exception cref="ArgumentException"><paramref name="leaves"/> is not a whole number of leaves.</exception>
    public static MerkleTree FromLeaves(ReadOnlySpan<byte> leaves, int leafSize)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(leafSize);
        if (leaves.Length % leafSize != 0)
            throw new ArgumentException($"{leaves.Length} bytes are not a whole number of leaves of {leafSize}.", nameof(leaves));
        MerkleTree tree = new(leaves.Length / leafSize);
        MerkleHasher.HashLeaves(leaves, leafSize, leafSize, tree.LeafCount, tree._nodes);
        tree.HashLevels();
        return tree;
    }

    /// <summary>Builds a tree from 32-byte leaf digests.</summary>
    /// <exception cref="ArgumentException"><paramref name="leafDigests"/> is not a whole number of digests.</exception>
    public static MerkleTree FromDigests(ReadOnlySpan<byte> leafDigests)
    {
        MerkleTree tree = new(MerkleArguments.RequireNodes(leafDigests));
        leafDigests.CopyTo(tree._nodes);
        tree.HashLevels();
        return tree;
    }

    /// <summary>Returns the digest of leaf <paramref name="index"/>.</summary>
    public Bytes32 LeafDigest(int index)
    {
        RequireLeaf(index);
        return Node(index);
    }

    /// <summary>Creates an inclusion proof for leaf <paramref name="index"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such leaf.</exception>
    public MerkleProof Proof(int index)
    {
        RequireLeaf(index);
        MerkleNode[] path = new MerkleNode[_levels.Length - 1];
        int nodes = LeafCount;
        for (int level = 0; level < path.Length; level++)
        {
            int sibling = index ^ 1;
            path[level] = sibling < nodes ? new MerkleNode(Node(_levels[level] + sibling)) : MerkleNode.Empty;
            index >>= 1;
            nodes = (nodes + 1) / 2;
        }

        return new MerkleProof(ImmutableArray.Create(path));
    }

    private void HashLevels()
    {
        for (int level = 0; level + 1 < _levels.Length; level++)
        {
            int start = _levels[level] * Bytes32.Length;
            int end = _levels[level + 1] * Bytes32.Length;
            MerkleHasher.HashInner(_nodes.AsSpan(start, end - start), _nodes.AsSpan(end));
        }
    }

    private Bytes32 Node(int index) => new(_nodes.AsSpan(index * Bytes32.Length, Bytes32.Length));

    private void RequireLeaf(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, LeafCount);
    }
}

using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Merkle;

/// <summary>
/// A proof that a leaf is at a given position in a tree. It consists of the sibling nodes on the path from the leaf to the root.
/// </summary>
internal sealed class MerkleProof : IBcs<MerkleProof>, IEquatable<MerkleProof>
{
    /// <summary>The maximum length of a path. It exceeds the height of every tree that is in use.</summary>
    public const int MaxPathLength = 32;

    /// <summary>Creates a proof from the given sibling nodes.</summary>
    /// <exception cref="ArgumentException">The path is longer than <see cref="MaxPathLength"/>.</exception>
    public MerkleProof(ImmutableArray<MerkleNode> path)
    {
        if (path.IsDefault || path.Length > MaxPathLength)
            throw new ArgumentException($"A path has 0 to {MaxPathLength} nodes.", nameof(path));
        Path = path;
    }

    /// <summary>The siblings, from the leaf upwards, without the leaf and the root.</summary>
    public ImmutableArray<MerkleNode> Path { get; }

    /// <summary>Returns whether <paramref name="leaf"/> is leaf <paramref name="index"/> of the tree with this root.</summary>
    /// <param name="root">The root of the tree.</param>
    /// <param name="leaf">The contents of the leaf, not its digest.</param>
    /// <param name="index">The index of the leaf.</param>
    /// <param name="leafCount">The number of leaves in the tree. A path that is longer than the tree's height is rejected.</param>
    public bool Verify(Bytes32 root, ReadOnlySpan<byte> leaf, int index, int leafCount)
    {
        if (index < 0 || index >= leafCount)
            return false;
        if (Path.Length > MerkleColumns.Height(leafCount) || index >> Path.Length != 0)
            return false;
        Span<byte> node = stackalloc byte[Bytes32.Length];
        MerkleHasher.HashLeaves(leaf, leaf.Length, leaf.Length, 1, node);
        Span<byte> pair = stackalloc byte[2 * Bytes32.Length];
        foreach (MerkleNode sibling in Path)
        {
            bool isLeft = (index & 1) == 0;
            node.CopyTo(isLeft ? pair : pair[Bytes32.Length..]);
            sibling.Bytes.CopyTo(isLeft ? pair[Bytes32.Length..] : pair);
            MerkleHasher.HashInner(pair, node);
            index >>= 1;
        }

        return new Bytes32(node) == root;
    }

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Vector(Path);

    /// <inheritdoc/>
    public static MerkleProof Read(ref BcsReader reader)
    {
        int length = reader.Uleb();
        if (length > MaxPathLength)
            throw new BcsException($"A Merkle path of {length} nodes exceeds {MaxPathLength}, before byte {reader.Position}.");
        MerkleNode[] path = new MerkleNode[length];
        for (int i = 0; i < path.Length; i++)
            path[i] = MerkleNode.Read(ref reader);
        return new MerkleProof(ImmutableArray.Create(path));
    }

    /// <inheritdoc/>
    public bool Equals(MerkleProof? other) => other is not null && Path.AsSpan().SequenceEqual(other.Path.AsSpan());

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as MerkleProof);

    /// <inheritdoc/>
    public override int GetHashCode() => Path.Length == 0 ? 0 : HashCode.Combine(Path.Length, Path[0]);
}

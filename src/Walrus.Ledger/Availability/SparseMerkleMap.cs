using System.Runtime.InteropServices;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Availability;

/// <summary>
/// The availability map: a binary tree over the 256 bits of a key, in which a subtree with a single leaf is replaced by that leaf (ledger
/// format 4). The map is immutable. An update rebuilds each node on the changed paths once and shares the other nodes.
/// </summary>
internal sealed partial class SparseMerkleMap
{
    public static readonly SparseMerkleMap Empty = new(root: null, pages: null);

    private readonly Node? _root;
    private readonly Pages? _pages;

    private SparseMerkleMap(Node? root, Pages? pages) => (_root, _pages) = (root, pages);

    /// <summary>The root hash that is stored in block headers. It is zero for an empty map.</summary>
    public Bytes32 Root => HashOf(_root);

    /// <summary>Returns a copy with the value hash set for <paramref name="key"/>.</summary>
    public SparseMerkleMap Set(Bytes32 key, Bytes32 valueHash) => With([new SparseMerkleChange(key, valueHash)]);

    /// <summary>Returns a copy without <paramref name="key"/>.</summary>
    public SparseMerkleMap Remove(Bytes32 key) => With([new SparseMerkleChange(key, null)]);

    /// <summary>Returns a copy with the changes applied. The changes must be sorted by key.</summary>
    public SparseMerkleMap With(List<SparseMerkleChange> changes)
    {
        SparseMerkleMap draft = _pages is null ? this : new(_root, _pages with { Table = new(_pages.Table) });
        Node? root = draft.Change(_root, CollectionsMarshal.AsSpan(changes), 0);
        return ReferenceEquals(root, _root) ? this : new SparseMerkleMap(root, draft._pages);
    }

    /// <summary>Returns a proof of the value of <paramref name="key"/>, or of its absence.</summary>
    public SparseMerklePath Prove(Bytes32 key)
    {
        List<Bytes32> siblings = [];
        Node? node = _root;
        while (Load(node, key, siblings.Count) is Inner inner)
        {
            bool right = key.Bit(siblings.Count);
            siblings.Add(HashOf(right ? inner.Left : inner.Right));
            node = right ? inner.Right : inner.Left;
        }

        return new SparseMerklePath([.. siblings], node is Leaf leaf ? new SparseMerkleLeaf(leaf.Key, leaf.ValueHash) : null);
    }

    private static Bytes32 HashOf(Node? node) => node?.Hash ?? default;

    private Node? Change(Node? node, ReadOnlySpan<SparseMerkleChange> changes, int depth)
    {
        if (changes.IsEmpty)
            return node;
        if (_pages is null)
            return ChangeLoaded(node, changes, depth);
        Bytes32 key = changes[0].Key;
        Node? before = Load(node, key, depth);
        Node? after = ChangeLoaded(before, changes, depth);
        if (node is Link && after is not Inner)
            _pages.Table.Remove(PlaceOf(key, depth));
        return ReferenceEquals(after, before) ? node : Store(after, key, depth);
    }

    private Node? ChangeLoaded(Node? node, ReadOnlySpan<SparseMerkleChange> changes, int depth)
    {
        if (node is Inner inner)
        {
            int rights = FirstRight(changes, depth);
            return Join(inner, Change(inner.Left, changes[..rights], depth + 1), Change(inner.Right, changes[rights..], depth + 1));
        }

        return changes.Length == 1 ? ChangeOne(node as Leaf, changes[0], depth) : Grow(node as Leaf, changes, depth);
    }

    /// <summary>Applies one change to a subtree that has at most one leaf.</summary>
    private Node? ChangeOne(Leaf? leaf, SparseMerkleChange change, int depth)
    {
        if (change.ValueHash is not { } hash)
            return leaf?.Key == change.Key ? null : leaf;
        if (leaf is null || leaf.Key == change.Key)
            return leaf is not null && leaf.ValueHash == hash ? leaf : new Leaf(change.Key, hash);
        return Split(leaf, new Leaf(change.Key, hash), depth);
    }

    /// <summary>Applies several changes to a subtree that has at most one leaf. The leaf moves to the side that its key selects.</summary>
    private Node? Grow(Leaf? leaf, ReadOnlySpan<SparseMerkleChange> changes, int depth)
    {
        int rights = FirstRight(changes, depth);
        bool isRight = leaf?.Key.Bit(depth) == true;
        return Join(
            null,
            Change(isRight ? null : leaf, changes[..rights], depth + 1),
            Change(isRight ? leaf : null, changes[rights..], depth + 1));
    }

    private Inner Split(Leaf first, Leaf second, int depth)
    {
        (bool firstRight, bool secondRight) = (first.Key.Bit(depth), second.Key.Bit(depth));
        if (firstRight != secondRight)
            return firstRight ? new Inner(second, first) : new Inner(first, second);
        Node? below = Store(Split(first, second, depth + 1), first.Key, depth + 1);
        return firstRight ? new Inner(null, below) : new Inner(below, null);
    }

    /// <summary>Returns how many of the sorted changes belong to the left subtree at this depth.</summary>
    private static int FirstRight(ReadOnlySpan<SparseMerkleChange> changes, int depth)
    {
        int low = 0;
        int high = changes.Length;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (changes[middle].Key.Bit(depth))
                high = middle;
            else
                low = middle + 1;
        }

        return low;
    }

    // A leaf without a sibling replaces its parent. All other nodes keep their depth.
    private static Node? Join(Inner? before, Node? left, Node? right) => (left, right) switch
    {
        (null, null) => null,
        (Leaf only, null) => only,
        (null, Leaf only) => only,
        _ => before is not null && ReferenceEquals(left, before.Left) && ReferenceEquals(right, before.Right)
            ? before
            : new Inner(left, right),
    };

    private abstract class Node(Bytes32 hash)
    {
        public Bytes32 Hash { get; } = hash;
    }

    private sealed class Leaf(Bytes32 key, Bytes32 valueHash) : Node(SparseMerkleHash.Leaf(key, valueHash))
    {
        public Bytes32 Key { get; } = key;

        public Bytes32 ValueHash { get; } = valueHash;
    }

    private sealed class Inner(Node? left, Node? right) : Node(SparseMerkleHash.Inner(HashOf(left), HashOf(right)))
    {
        public Node? Left { get; } = left;

        public Node? Right { get; } = right;
    }
}

using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Availability;

/// <summary>The leaf at which a path ends.</summary>
/// <param name="Key">The leaf's key.</param>
/// <param name="ValueHash">The hash of the leaf's value.</param>
internal readonly record struct SparseMerkleLeaf(Bytes32 Key, Bytes32 ValueHash);

/// <summary>
/// A path through the availability map, from the root down to where a key is or would be:
/// <c>siblings ‖ option(key ‖ value hash)</c>.
/// </summary>
/// <param name="Siblings">The sibling hash at each depth, starting at the root.</param>
/// <param name="End">The leaf at the end of the path, or null if the path ends in an empty subtree.</param>
internal sealed record SparseMerklePath(ImmutableArray<Bytes32> Siblings, SparseMerkleLeaf? End) : IBcs<SparseMerklePath>
{
    private const int MaxDepth = 256;

    /// <summary>
    /// Checks whether the path proves that <paramref name="key"/> has this value under <paramref name="root"/>. A null value checks that
    /// the key is absent.
    /// </summary>
    public bool Shows(Bytes32 root, Bytes32 key, AvailabilityValue? value)
    {
        if (Siblings.Length > MaxDepth || RootFor(key) != root)
            return false;
        if (value is not null)
            return End is { } leaf && leaf.Key == key && leaf.ValueHash == value.ComputeHash();
        return End is not { } other || other.Key != key && SharesPath(other.Key, key);
    }

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Vector(Siblings, static (w, sibling) => w.Bytes32(sibling));
        writer.Option(End, static (w, leaf) =>
        {
            w.Bytes32(leaf.Key);
            w.Bytes32(leaf.ValueHash);
        });
    }

    /// <inheritdoc/>
    public static SparseMerklePath Read(ref BcsReader reader) => new(
        [.. reader.Vector(static (ref BcsReader r) => r.Bytes32(), Bytes32.Length)],
        reader.Option(static (ref BcsReader r) => new SparseMerkleLeaf(r.Bytes32(), r.Bytes32())));

    private Bytes32 RootFor(Bytes32 key)
    {
        Bytes32 node = End is { } leaf ? SparseMerkleHash.Leaf(leaf.Key, leaf.ValueHash) : default;
        for (int depth = Siblings.Length - 1; depth >= 0; depth--)
            node = key.Bit(depth) ? SparseMerkleHash.Inner(Siblings[depth], node) : SparseMerkleHash.Inner(node, Siblings[depth]);
        return node;
    }

    // Another leaf proves that a key is absent only if the key belongs in that leaf's subtree.
    private bool SharesPath(Bytes32 other, Bytes32 key)
    {
        for (int depth = 0; depth < Siblings.Length; depth++)
        {
            if (other.Bit(depth) != key.Bit(depth))
                return false;
        }

        return true;
    }
}

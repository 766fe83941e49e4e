using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Merkle;

/// <summary>
/// Computes Merkle tree hashes in batches, without allocating. The methods throw an <see cref="ArgumentException"/> if a span is too short.
/// </summary>
/// <remarks>
/// Most columns of a small quilt are empty, so that whole batches repeat one input. Such a batch is hashed once.
/// </remarks>
internal static unsafe class MerkleHasher
{
    private const int DigestSize = Bytes32.Length;

    // A batch whose size is a multiple of this number fills all SIMD lanes, whatever the vector width.
    private const int Series = 8;

    /// <summary>Hashes leaves. Digest i is B2b(0x00 || symbol i), where symbol i starts at byte i · <paramref name="stride"/>.</summary>
    /// <param name="symbols">The memory that holds the symbols.</param>
    /// <param name="symbolSize">The size of one symbol in bytes.</param>
    /// <param name="stride">The distance in bytes between the starts of consecutive symbols.</param>
    /// <param name="count">The number of symbols.</param>
    /// <param name="digests">Receives 32 bytes per symbol. It must not overlap the symbols.</param>
    public static void HashLeaves(ReadOnlySpan<byte> symbols, int symbolSize, int stride, int count, Span<byte> digests)
    {
        MerkleArguments.RequireStrided(symbols, symbolSize, stride, count);
        MerkleArguments.RequireNodes(digests, count, nameof(digests));
        fixed (byte* memory = symbols, target = digests)
        {
            SymbolBatch batch = new(memory, symbols.Length, symbolSize, count, stride);
            if (symbolSize != TwoByteLeaves.SymbolSize || !TwoByteLeaves.TryLookUp(batch, target))
                LaneHasher.For(count).HashLeaves(batch, target);
        }
    }

    /// <summary>Hashes consecutive pairs of nodes. Parent i is B2b(0x01 || pair i).</summary>
    /// <param name="pairs">The pairs, which are 64 bytes each.</param>
    /// <param name="parents">Receives 32 bytes per pair. It may start at the same address as <paramref name="pairs"/>.</param>
    public static void HashInner(ReadOnlySpan<byte> pairs, Span<byte> parents)
    {
        int count = MerkleArguments.RequirePairs(pairs);
        MerkleArguments.RequireNodes(parents, count, nameof(parents));
        fixed (byte* children = pairs, target = parents)
            LaneHasher.For(count).HashInner(children, 2 * DigestSize, children + DigestSize, 2 * DigestSize, count, target);
    }

    /// <summary>Hashes inner nodes. Parent i is B2b(0x01 || left i || right i).</summary>
    /// <param name="lefts">The left children, which are 32 bytes each.</param>
    /// <param name="rights">The same number of right children, or an empty span to use empty nodes.</param>
    /// <param name="parents">
    /// Receives the parents. It may be the same span as <paramref name="lefts"/> or <paramref name="rights"/>.
    /// </param>
    public static void HashInner(ReadOnlySpan<byte> lefts, ReadOnlySpan<byte> rights, Span<byte> parents)
    {
        int count = MerkleArguments.RequireNodes(lefts);
        if (!rights.IsEmpty)
            MerkleArguments.RequireNodes(rights, count, nameof(rights));
        MerkleArguments.RequireNodes(parents, count, nameof(parents));
        ReadOnlySpan<byte> empty = EmptyNode;
        bool repeats = Repeats(lefts, DigestSize) && (rights.IsEmpty || Repeats(rights[..lefts.Length], DigestSize));
        int hashed = repeats ? 1 : count;
        fixed (byte* left = lefts, right = rights.IsEmpty ? empty : rights, target = parents)
        {
            LaneHasher.For(hashed).HashInner(left, DigestSize, right, rights.IsEmpty ? 0 : DigestSize, hashed, target);
            if (repeats)
                new Span<Bytes32>(target, count).Fill(*(Bytes32*)target);
        }
    }

    /// <summary>
    /// Computes the root of the tree over the given 32-byte leaf digests, which are used as scratch space and are overwritten. The root of
    /// a tree without leaves is the empty node, which is 32 zero bytes.
    /// </summary>
    public static Bytes32 RootOf(Span<byte> leafDigests)
    {
        int nodes = MerkleArguments.RequireNodes(leafDigests);
        if (nodes == 0)
            return default;
        while (nodes > 1)
        {
            Span<byte> level = leafDigests[..(nodes * DigestSize)];
            int pairs = nodes / 2;
            HashInner(level[..(pairs * 2 * DigestSize)], level);
            if (nodes % 2 != 0)
                HashInner(level[^DigestSize..], default, level.Slice(pairs * DigestSize, DigestSize));
            nodes -= pairs;
        }

        return new Bytes32(leafDigests[..DigestSize]);
    }

    /// <summary>Returns the number of bytes of scratch space that <see cref="RootsOf"/> needs.</summary>
    internal static int ScratchSize(int trees, int leaves) => trees * ((leaves + 1) / 2) * DigestSize;

    /// <summary>
    /// Computes the roots of several trees of equal size, each with at least two leaves. Near the root and at the end of a level, one tree
    /// has too few nodes to fill the lanes, so those nodes are batched across the trees.
    /// </summary>
    /// <param name="leafDigests">The leaf digests, one tree after another. They are not modified.</param>
    /// <param name="scratch">Scratch space for the levels above the leaves.</param>
    /// <param name="roots">Receives one root per tree.</param>
    internal static void RootsOf(ReadOnlySpan<byte> leafDigests, Span<byte> scratch, Span<Bytes32> roots)
    {
        int leaves = MerkleArguments.RequireNodes(leafDigests) / roots.Length, width = (leaves + 1) / 2;
        ArgumentOutOfRangeException.ThrowIfLessThan(leaves, 2, nameof(leafDigests));
        MerkleArguments.RequireNodes(scratch, roots.Length * width, nameof(scratch));
        if (Repeats(leafDigests, leaves * DigestSize))
        {
            RootsOf(leafDigests[..(leaves * DigestSize)], scratch, roots[..1]);
            roots.Fill(roots[0]);
            return;
        }

        fixed (byte* bottom = leafDigests, above = scratch)
        fixed (Bytes32* across = roots)
        {
            HashLevel((Bytes32*)bottom, leaves, leaves, (Bytes32*)above, width, across, roots.Length);
            for (int nodes = width; nodes > 1; nodes = (nodes + 1) / 2)
                HashLevel((Bytes32*)above, width, nodes, (Bytes32*)above, width, across, roots.Length);
            for (int tree = 0; tree < roots.Length; tree++)
                roots[tree] = new Bytes32(scratch.Slice(tree * width * DigestSize, DigestSize));
        }
    }

    // Returns whether the bytes are several copies of their first `period` bytes. For ordinary content, the first comparison decides.
    private static bool Repeats(ReadOnlySpan<byte> bytes, int period) =>
        bytes.Length > period && bytes[period..].SequenceEqual(bytes[..^period]);

    // Hashes one level of every tree. The strides are the distances between trees, measured in nodes. `across` is scratch space for one
    // node per tree.
    private static void HashLevel(Bytes32* children, int stride, int nodes, Bytes32* parents, int parentStride, Bytes32* across, int trees)
    {
        int along = trees < Series / 2 ? nodes / 2 : nodes / 2 / Series * Series;
        for (int tree = 0; tree < trees && along > 0; tree++)
        {
            byte* pairs = (byte*)(children + tree * stride);
            LaneHasher.For(along)
                .HashInner(pairs, 2 * DigestSize, pairs + DigestSize, 2 * DigestSize, along, (byte*)(parents + tree * parentStride));
        }

        Bytes32 empty = default;
        for (int left = 2 * along, step = stride * DigestSize; left < nodes; left += 2)
        {
            bool isOdd = left + 1 == nodes;
            LaneHasher.For(trees).HashInner(
                (byte*)(children + left), step, (byte*)(isOdd ? &empty : children + left + 1), isOdd ? 0 : step, trees, (byte*)across);
            for (int tree = 0; tree < trees; tree++)
                parents[tree * parentStride + left / 2] = across[tree];
        }
    }

    /// <summary>The bytes that represent an empty node in a hash input.</summary>
    internal static ReadOnlySpan<byte> EmptyNode =>
    [
        0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
    ];
}

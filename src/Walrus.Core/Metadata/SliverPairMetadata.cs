using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;

namespace Walrus.Core.Metadata;

/// <summary>The metadata of one sliver pair: the Merkle roots of its two expanded slivers.</summary>
/// <param name="PrimaryRoot">The root of primary sliver p.</param>
/// <param name="SecondaryRoot">The root of secondary sliver n - 1 - p.</param>
internal readonly record struct SliverPairMetadata(Bytes32 PrimaryRoot, Bytes32 SecondaryRoot) : IBcs<SliverPairMetadata>
{
    /// <summary>The length in bytes of the BCS encoding, which consists of two digests, each preceded by its variant index.</summary>
    public const int BcsLength = 2 * (1 + Bytes32.Length);

    /// <summary>Returns the root of the sliver on <paramref name="axis"/>.</summary>
    public Bytes32 Root(Axis axis) => axis == Axis.Primary ? PrimaryRoot : SecondaryRoot;

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        new MerkleNode(PrimaryRoot).Write(writer);
        new MerkleNode(SecondaryRoot).Write(writer);
    }

    /// <inheritdoc/>
    public static SliverPairMetadata Read(ref BcsReader reader) => new(ReadRoot(ref reader), ReadRoot(ref reader));

    // Reads a sliver's Merkle root. The empty node is rejected, because an expanded sliver always has at least four symbols.
    private static Bytes32 ReadRoot(ref BcsReader reader)
    {
        MerkleNode node = MerkleNode.Read(ref reader);
        return node.IsDigest ? node.Bytes : throw new BcsException($"A sliver root is empty, before byte {reader.Position}.");
    }
}

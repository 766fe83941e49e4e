using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Walrus.Core.Bcs;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Parameters;

namespace Walrus.Core.Metadata;

/// <summary>
/// Version 1 of a blob's metadata: its encoding type, its length and the Merkle roots of all its slivers. This type is immutable. Metadata
/// from another party is untrusted until it has passed <see cref="VerifiedBlobMetadata.Verify"/>.
/// </summary>
internal sealed class BlobMetadata : IBcs<BlobMetadata>
{
    private const int Version1 = 0;
    private const int LeafSize = 2 * Bytes32.Length;

    /// <summary>Creates the metadata of an RS2 blob from its parts.</summary>
    /// <param name="encodingType">The blob's encoding.</param>
    /// <param name="unencodedLength">The length of the blob in bytes.</param>
    /// <param name="pairs">The sliver roots, ordered by sliver pair index.</param>
    public BlobMetadata(EncodingType encodingType, ulong unencodedLength, ImmutableArray<SliverPairMetadata> pairs)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(encodingType, EncodingType.RS2);
        if (pairs.IsDefaultOrEmpty)
            throw new ArgumentException("Metadata names at least one sliver pair.", nameof(pairs));
        EncodingType = encodingType;
        UnencodedLength = unencodedLength;
        Pairs = pairs;
    }

    /// <summary>Creates the metadata of a column blob.</summary>
    internal BlobMetadata(EncodingType type, ulong unencodedLength, ImmutableArray<Bytes32> columnRoots, ImmutableArray<Bytes32> rowHashes)
    {
        EncodingType = type;
        UnencodedLength = unencodedLength;
        ColumnRoots = columnRoots;
        RowHashes = rowHashes;
    }

    /// <summary>The blob's encoding.</summary>
    public EncodingType EncodingType { get; }

    /// <summary>The length of the blob in bytes.</summary>
    public ulong UnencodedLength { get; }

    /// <summary>
    /// The sliver roots. Entry p holds the roots of primary sliver p and secondary sliver n - 1 - p. Only RS2 has entries.
    /// </summary>
    public ImmutableArray<SliverPairMetadata> Pairs { get; } = [];

    /// <summary>The Merkle root of each column of a column blob.</summary>
    internal ImmutableArray<Bytes32> ColumnRoots { get; } = [];

    /// <summary>The hash of each row of a column blob.</summary>
    internal ImmutableArray<Bytes32> RowHashes { get; } = [];

    /// <summary>The number of shards for which the blob was encoded.</summary>
    internal int Shards => EncodingType.HasColumns() ? ColumnRoots.Length : Pairs.Length;

    /// <summary>Computes the root of the Merkle tree over the sliver pairs, or over a column blob's columns and rows.</summary>
    public Bytes32 ComputeRoot()
    {
        if (EncodingType.HasColumns())
        {
            byte[] hashes = new byte[(ColumnRoots.Length + RowHashes.Length) * Bytes32.Length];
            Digests.Write(ColumnRoots.AsSpan(), hashes);
            Digests.Write(RowHashes.AsSpan(), hashes.AsSpan(ColumnRoots.Length * Bytes32.Length));
            return MerkleHasher.RootOf(hashes);
        }

        byte[] memory = ArrayPool<byte>.Shared.Rent(Pairs.Length * (LeafSize + Bytes32.Length));
        Span<byte> leaves = memory.AsSpan(0, Pairs.Length * LeafSize);
        Span<byte> digests = memory.AsSpan(leaves.Length, Pairs.Length * Bytes32.Length);
        for (int i = 0; i < Pairs.Length; i++)
        {
            Pairs[i].PrimaryRoot.CopyTo(leaves[(i * LeafSize)..]);
            Pairs[i].SecondaryRoot.CopyTo(leaves[(i * LeafSize + Bytes32.Length)..]);
        }

        MerkleHasher.HashLeaves(leaves, LeafSize, LeafSize, Pairs.Length, digests);
        Bytes32 root = MerkleHasher.RootOf(digests);
        ArrayPool<byte>.Shared.Return(memory);
        return root;
    }

    /// <summary>Computes the id of the blob that this metadata describes.</summary>
    public BlobId ComputeBlobId() => BlobIdDerivation.Derive(EncodingType, UnencodedLength, ComputeRoot());

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Uleb(Version1);
        writer.Uleb((uint)EncodingType);
        writer.U64(UnencodedLength);
        if (EncodingType.HasColumns())
        {
            WriteHashes(writer, ColumnRoots);
            WriteHashes(writer, RowHashes);
        }
        else
        {
            writer.Vector(Pairs);
        }
    }

    /// <inheritdoc/>
    public static BlobMetadata Read(ref BcsReader reader)
    {
        int version = reader.Uleb();
        if (version != Version1)
            throw new BcsException($"{version} is not a known version of blob metadata.");
        int encodingType = reader.Uleb();
        if (encodingType is (int)EncodingType.Compact or (int)EncodingType.Balanced)
            return new BlobMetadata((EncodingType)encodingType, reader.U64(), ReadHashes(ref reader), ReadHashes(ref reader));
        if (encodingType != (int)EncodingType.RS2)
            throw new BcsException($"{encodingType} is not a supported encoding type.");
        ulong unencodedLength = reader.U64();
        SliverPairMetadata[] pairs = reader.Vector(
            static (ref BcsReader r) => SliverPairMetadata.Read(ref r), SliverPairMetadata.BcsLength);
        if (pairs.Length == 0)
            throw new BcsException("Blob metadata names no sliver pairs.");
        return new BlobMetadata(EncodingType.RS2, unencodedLength, ImmutableCollectionsMarshal.AsImmutableArray(pairs));
    }

    private static void WriteHashes(BcsWriter writer, ImmutableArray<Bytes32> hashes)
    {
        writer.Uleb((uint)hashes.Length);
        foreach (Bytes32 hash in hashes)
            writer.Bytes32(hash);
    }

    private static ImmutableArray<Bytes32> ReadHashes(ref BcsReader reader)
    {
        Bytes32[] hashes = reader.Vector(static (ref BcsReader r) => r.Bytes32(), Bytes32.Length);
        return hashes.Length > 0
            ? ImmutableCollectionsMarshal.AsImmutableArray(hashes)
            : throw new BcsException("The metadata of a compact or balanced blob must have at least one column and one row.");
    }
}

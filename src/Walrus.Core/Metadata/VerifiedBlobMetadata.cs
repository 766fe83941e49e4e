using System.Collections.Immutable;
using Walrus.Core.Compact;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Metadata;

/// <summary>
/// Metadata that is known to match its blob id, and can therefore be used to verify slivers and symbols. Instances are created only by
/// verifying metadata or by encoding the blob. This type is immutable.
/// </summary>
internal sealed class VerifiedBlobMetadata
{
    private readonly CompactGeometry? _geometry;

    private VerifiedBlobMetadata(BlobId blobId, BlobMetadata metadata, RedStuffParameters parameters)
    {
        BlobId = blobId;
        Metadata = metadata;
        Parameters = parameters;
        _geometry = HasColumns ? new CompactGeometry(parameters, UnencodedLength, EncodingType) : null;
        SymbolSize = _geometry?.SymbolSize ?? parameters.SymbolSize(UnencodedLength);
    }

    /// <summary>The id of the blob.</summary>
    public BlobId BlobId { get; }

    /// <summary>The blob's metadata.</summary>
    public BlobMetadata Metadata { get; }

    /// <summary>The network's parameters.</summary>
    public RedStuffParameters Parameters { get; }

    /// <summary>The length of the blob in bytes.</summary>
    public long UnencodedLength => (long)Metadata.UnencodedLength;

    /// <summary>The size of one symbol in bytes.</summary>
    public int SymbolSize { get; }

    /// <summary>The blob's encoding.</summary>
    public EncodingType EncodingType => Metadata.EncodingType;

    internal bool HasColumns => EncodingType.HasColumns();

    /// <summary>The axes on which each shard holds a sliver of the blob.</summary>
    internal ImmutableArray<Axis> Axes => EncodingType.Axes();

    /// <exception cref="InvalidOperationException">The blob has no columns.</exception>
    internal CompactGeometry Geometry => _geometry ?? throw new InvalidOperationException($"Blob {BlobId} has no columns.");

    /// <summary>
    /// Returns the length in bytes of the data of each sliver on <paramref name="axis"/>. A column blob's columns are its primary slivers,
    /// and the length of its secondary slivers is 0, because it has none.
    /// </summary>
    public int SliverLength(Axis axis) => _geometry?.SliverLength(axis) ?? Parameters.SymbolsPerSliver(axis) * SymbolSize;

    /// <summary>Returns the Merkle root of an expanded sliver.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such sliver.</exception>
    /// <exception cref="InvalidOperationException">The blob is compact or balanced, so its slivers cannot be expanded.</exception>
    public Bytes32 RootOf(SliverIndex sliver, Axis axis)
    {
        if (HasColumns)
            throw new InvalidOperationException($"Blob {BlobId} is {EncodingType.ToName()}, and this operation needs the encoding RS2.");
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(sliver.Value, Parameters.Shards);
        return Metadata.Pairs[Parameters.PairOf(sliver, axis).Value].Root(axis);
    }

    /// <summary>Returns the metadata together with its blob id, which is the form in which nodes return it.</summary>
    public BlobMetadataWithId WithId() => new(BlobId, Metadata);

    /// <summary>Verifies metadata that was received from another party.</summary>
    /// <exception cref="InvalidMetadataException">The metadata does not match the parameters or the blob id.</exception>
    public static VerifiedBlobMetadata Verify(BlobId blobId, BlobMetadata metadata, RedStuffParameters parameters)
    {
        RequireShape(metadata, parameters);
        BlobId computed = metadata.ComputeBlobId();
        if (computed != blobId)
            throw new InvalidMetadataException(MetadataFault.BlobIdMismatch, $"The metadata belongs to blob {computed}, not to {blobId}.");
        return new VerifiedBlobMetadata(blobId, metadata, parameters);
    }

    /// <summary>Wraps metadata that this process computed from the blob, and which therefore needs no verification.</summary>
    internal static VerifiedBlobMetadata FromEncoding(BlobMetadata metadata, RedStuffParameters parameters) =>
        new(metadata.ComputeBlobId(), metadata, parameters);

    private static void RequireShape(BlobMetadata metadata, RedStuffParameters parameters)
    {
        if (metadata.Shards != parameters.Shards)
        {
            throw new InvalidMetadataException(
                MetadataFault.WrongPairCount,
                $"The metadata has {metadata.Shards} sliver pairs; the network has {parameters.Shards} shards.");
        }

        if (metadata.UnencodedLength > (ulong)parameters.MaxBlobSize)
        {
            throw new InvalidMetadataException(
                MetadataFault.BlobTooLarge,
                $"The metadata names {metadata.UnencodedLength} bytes; {parameters.Shards} shards hold at most {parameters.MaxBlobSize}.");
        }

        if (!metadata.EncodingType.HasColumns())
            return;
        int rows = new CompactGeometry(parameters, (long)metadata.UnencodedLength, metadata.EncodingType).Rows;
        if (metadata.RowHashes.Length != rows)
        {
            throw new InvalidMetadataException(
                MetadataFault.WrongRowCount, $"The metadata has {metadata.RowHashes.Length} row hashes, but the blob has {rows} rows.");
        }
    }
}

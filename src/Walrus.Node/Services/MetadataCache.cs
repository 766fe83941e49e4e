using System.Buffers;
using Walrus.Core.Bcs;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Node.Services;

/// <summary>
/// Caches the parsed metadata of blobs that are being written. Dozens of slivers of a blob arrive together, and each is verified against
/// the same tens of kilobytes of metadata.
/// </summary>
internal sealed class MetadataCache(HeldSlivers held, RedStuffParameters parameters)
{
    private const int Capacity = 64;

    private readonly LruCache<BlobId, VerifiedBlobMetadata> _parsed = new(Capacity);

    /// <summary>Caches metadata that is being stored, for the slivers that follow.</summary>
    public void Add(VerifiedBlobMetadata metadata) => _parsed.GetOrAdd(metadata.BlobId, metadata);

    /// <summary>Returns the blob's metadata, or null if the store does not hold it.</summary>
    public async ValueTask<VerifiedBlobMetadata?> FindAsync(BlobId blob, CancellationToken cancellationToken)
    {
        if (_parsed.Find(blob) is { } cached && held.ContainsMetadata(blob))
            return cached;
        using IMemoryOwner<byte>? bytes = await held.ReadMetadataAsync(blob, cancellationToken);
        if (bytes is null)
            return null;
        // Slivers are verified against this metadata, so it must hash to the blob id. The store's checksum is not sufficient.
        VerifiedBlobMetadata metadata = VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadata>(bytes.Memory.Span), parameters);
        return _parsed.GetOrAdd(blob, metadata);
    }
}

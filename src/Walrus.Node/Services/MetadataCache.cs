using System.Buffers;
using Walrus.Core.Bcs;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Node.Services;

/// <summary>
/// Parsed metadata of the blobs that are being written: sixty slivers of a blob come in together and each is checked
/// against the same tens of kilobytes.
/// </summary>
internal sealed class MetadataCache(HeldSlivers held, RedStuffParameters parameters)
{
    private const int Capacity = 64;

    private readonly LruCache<BlobId, VerifiedBlobMetadata> _parsed = new(Capacity);

    /// <summary>Keeps metadata that are being stored, for the slivers that follow.</summary>
    public void Add(VerifiedBlobMetadata metadata) => _parsed.GetOrAdd(metadata.BlobId, metadata);

    /// <summary>The blob's metadata, or null when the store does not hold them.</summary>
    public async ValueTask<VerifiedBlobMetadata?> FindAsync(BlobId blob, CancellationToken cancellationToken)
    {
        if (_parsed.Find(blob) is { } cached && held.ContainsMetadata(blob))
            return cached;
        using IMemoryOwner<byte>? bytes = await held.ReadMetadataAsync(blob, cancellationToken);
        if (bytes is null)
            return null;
        // Verified again although the store checks its own sums: what slivers are judged by must hash to the blob id.
        VerifiedBlobMetadata metadata = VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadata>(bytes.Memory.Span), parameters);
        return _parsed.GetOrAdd(blob, metadata);
    }
}

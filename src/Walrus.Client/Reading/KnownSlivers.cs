using System.Security.Cryptography;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Client.Reading;

/// <summary>
/// Caches SHA-256 digests of the slivers that this process has encoded or verified, for recently used blobs. A sliver with a known digest
/// is accepted without computing its Merkle root, which takes two hashes per shard even for short symbols. This class is thread-safe.
/// </summary>
/// <param name="capacity">The maximum size of the cache, in bytes.</param>
internal sealed class KnownSlivers(long? capacity = null)
{
    // Blobs with longer symbols are not cached. Their Merkle roots cost little more than digests, and a first read would compute both.
    private const int MaxSymbolSize = 64;

    // The overhead of a cache entry and its array header.
    private const int BytesPerBlob = 256;

    // Holds a digest for each primary sliver that contains blob data. Unknown digests are zero.
    private readonly LruCache<BlobId, Bytes32[]> _digests = new(capacity ?? MemoryPlan.Current.Cache(16 << 20));

    /// <summary>Records the slivers from which the encoder computed this metadata.</summary>
    public void AddEncoded(VerifiedBlobMetadata metadata, ISliverMemory slivers)
    {
        Bytes32[] digests = DigestsOf(metadata);
        for (int row = 0; row < digests.Length; row++)
            Set(digests, row, slivers.Data(new SliverPairIndex(row), Axis.Primary));
    }

    /// <summary>Remembers a sliver that has passed the <see cref="SliverVerifier"/>.</summary>
    public void AddVerified(VerifiedBlobMetadata metadata, Sliver sliver)
    {
        Bytes32[] digests = DigestsOf(metadata);
        if (sliver.Axis == Axis.Primary && sliver.Index.Value < digests.Length)
            Set(digests, sliver.Index.Value, sliver.Data.Span);
    }

    /// <summary>Whether the sliver is known to be valid. If not, the caller must verify it.</summary>
    public bool Contains(VerifiedBlobMetadata metadata, Sliver sliver)
    {
        if (sliver.Axis != Axis.Primary || _digests.Find(metadata.BlobId) is not { } digests || sliver.Index.Value >= digests.Length)
            return false;
        Bytes32 known;
        lock (digests)
            known = digests[sliver.Index.Value];
        return known != default && SliverVerifier.CheckShape(sliver, metadata) == SliverFault.None && known == Digest(sliver.Data.Span);
    }

    private Bytes32[] DigestsOf(VerifiedBlobMetadata metadata)
    {
        if (metadata.HasColumns || metadata.SymbolSize > MaxSymbolSize)
            return [];
        int rowBytes = metadata.SliverLength(Axis.Primary);
        long rows = (metadata.UnencodedLength + rowBytes - 1) / rowBytes;
        return _digests.Find(metadata.BlobId)
            ?? _digests.GetOrAdd(metadata.BlobId, new Bytes32[rows], BytesPerBlob + rows * Bytes32.Length);
    }

    private static void Set(Bytes32[] digests, int row, ReadOnlySpan<byte> data)
    {
        Bytes32 digest = Digest(data);
        lock (digests)
            digests[row] = digest;
    }

    private static Bytes32 Digest(ReadOnlySpan<byte> data)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(data, digest);
        return new Bytes32(digest);
    }
}

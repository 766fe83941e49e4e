using System.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;

namespace Walrus.Client.StorageNodes;

/// <summary>A connector that knows the nodes of its own process.</summary>
internal interface IInProcessNodes
{
    /// <summary>The node with this address and key, if it runs here and may be called without HTTP now.</summary>
    IInProcessNode? Find(Uri nodeUrl, ReadOnlyMemory<byte> networkKey);
}

/// <summary>A node of this process. If it refuses or fails, its calls return null, and a request over HTTP then tells why.</summary>
internal interface IInProcessNode
{
    /// <summary>Lends those of the slivers that the node holds, in its store's buffers. That saves a request and three copies.</summary>
    ValueTask<LentSlivers?> TryLendAsync(BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs, CancellationToken cancellationToken);

    /// <summary>The blob's id and metadata, which the caller disposes.</summary>
    ValueTask<IMemoryOwner<byte>?> TryLendMetadataAsync(BlobId blob, CancellationToken cancellationToken);

    /// <summary>The answer to a <see cref="SymbolBundle"/>, which the caller disposes.</summary>
    ValueTask<IMemoryOwner<byte>?> TryLendAsync(SymbolBundle request, CancellationToken cancellationToken);

    /// <summary>Stores a bundle with the metadata and the node's whole share, and confirms it. It copies the pieces at once.</summary>
    Task<SignedMessage?> TryStoreAsync(VerifiedBlobMetadata metadata, ReadOnlyMemory<byte>[] bundle, BlobPersistence persistence);
}

/// <summary>Unverified slivers in their untagged form. They are valid until the buffers are disposed.</summary>
internal sealed record LentSlivers(IDisposable Buffers, List<ReadOnlyMemory<byte>> Slivers);

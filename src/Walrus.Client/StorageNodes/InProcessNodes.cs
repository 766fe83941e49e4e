using System.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Signatures;

namespace Walrus.Client.StorageNodes;

/// <summary>A connector that can find the nodes that run in its own process.</summary>
internal interface IInProcessNodes
{
    /// <summary>Finds the node with this address and key, if it runs in this process and can currently be called without HTTP.</summary>
    IInProcessNode? Find(Uri nodeUrl, ReadOnlyMemory<byte> networkKey);
}

/// <summary>
/// A node in this process. Its methods return null on any failure, and the caller repeats the request over HTTP to get the error.
/// </summary>
/// <remarks>
/// The node's HTTP metrics do not count these calls. Only a share of up to 2 MiB is stored this way. Larger ones would be about as fast,
/// but their copies would add 100 MB to the peak memory.
/// </remarks>
internal interface IInProcessNode
{
    /// <summary>
    /// Returns the requested slivers that the node holds, in buffers borrowed from its store. This saves a request and three copies.
    /// </summary>
    ValueTask<LentSlivers?> TryLendAsync(BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs, CancellationToken cancellationToken);

    /// <summary>Returns the blob's id and metadata in a borrowed buffer. The caller disposes the result.</summary>
    ValueTask<IMemoryOwner<byte>?> TryLendMetadataAsync(BlobId blob, CancellationToken cancellationToken);

    /// <summary>Returns the symbols of a <see cref="SymbolBundle"/> in a borrowed buffer. The caller disposes the result.</summary>
    ValueTask<IMemoryOwner<byte>?> TryLendAsync(SymbolBundle request, CancellationToken cancellationToken);

    /// <summary>
    /// Stores and confirms a bundle that contains the metadata and all of the node's slivers. The buffers are copied immediately.
    /// </summary>
    Task<NodeConfirmation?> TryStoreAsync(
        VerifiedBlobMetadata metadata, ReadOnlyMemory<byte>[] bundle, BlobPersistence persistence, bool isRegistered);

    /// <summary>Confirms a blob whose slivers the node has already received.</summary>
    Task<NodeConfirmation?> TryConfirmAsync(BlobId blob, BlobPersistence persistence);

    /// <summary>Returns the node's signing key for the given committee.</summary>
    BlsSecretKey? FindKey(CertifyingCommittee committee);
}

/// <summary>Unverified slivers in their untagged form. They are valid until the buffers are disposed.</summary>
internal sealed record LentSlivers(IDisposable Buffers, List<ReadOnlyMemory<byte>> Slivers) : IDisposable
{
    public void Dispose() => Buffers.Dispose();
}

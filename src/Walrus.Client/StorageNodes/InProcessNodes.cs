using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>A connector that knows the nodes of its own process.</summary>
internal interface IInProcessNodes
{
    /// <summary>The node with this address and key, if it runs here and may be read without HTTP now.</summary>
    IInProcessNode? Find(Uri nodeUrl, ReadOnlyMemory<byte> networkKey);
}

/// <summary>A node of this process. It lends slivers in its store's buffers, which saves a request and three copies.</summary>
internal interface IInProcessNode
{
    /// <summary>Those of the slivers that the node holds. Null if it refuses or fails: a request over HTTP then tells why.</summary>
    ValueTask<LentSlivers?> TryLendAsync(BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs, CancellationToken cancellationToken);
}

/// <summary>Unverified slivers in their untagged form. They are valid until the buffers are disposed.</summary>
internal sealed record LentSlivers(IDisposable Buffers, List<ReadOnlyMemory<byte>> Slivers);

using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Signatures;

namespace Walrus.Client.Transfer;

/// <summary>The node that takes over a shard.</summary>
public interface IShardReceiver
{
    /// <summary>The key that signs the transfer requests.</summary>
    BlsSecretKey Key { get; }

    /// <summary>Gets the metadata for verifying a blob's slivers, or null if the receiver does not need the blob.</summary>
    /// <exception cref="Reading.BlobUnavailableException">No node can provide the metadata at the moment.</exception>
    ValueTask<VerifiedBlobMetadata?> FindMetadataAsync(BlobId blob, CancellationToken cancellation);

    /// <summary>Stores a verified sliver.</summary>
    /// <param name="blob">The sliver's blob.</param>
    /// <param name="slice">The sliver's shard and axis.</param>
    /// <param name="bcs">The BCS-encoded SliverData, which is valid until the task completes.</param>
    ValueTask KeepAsync(BlobId blob, ShardSlice slice, ReadOnlyMemory<byte> bcs, CancellationToken cancellation);
}

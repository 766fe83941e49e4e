using System.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Node.Shards;

namespace Walrus.Node;

/// <summary>
/// The operations behind a storage node's HTTP API. Bodies are in the BCS wire format. Every operation rejects a request by throwing
/// <see cref="StorageNodeRefusalException"/>. Pair indices must be less than the number of shards, and the API rejects others with
/// <see cref="StorageNodeReason.IndexOutOfRange"/>. Input memory is valid until the returned task completes. Returned memory is owned by
/// the caller and has exactly the length of the body.
/// </summary>
internal interface IStorageNode
{
    /// <summary>The network's encoding parameters, which determine the size limits for request bodies.</summary>
    RedStuffParameters Parameters { get; }

    /// <summary>Returns the blob id and metadata as a BCS-encoded BlobMetadataWithId.</summary>
    /// <exception cref="StorageNodeRefusalException">
    /// MetadataNotFound (also for an unregistered or expired blob), ForbiddenBlob.
    /// </exception>
    ValueTask<IMemoryOwner<byte>> GetMetadataAsync(BlobId blob, CancellationToken cancellation);

    /// <summary>Verifies the metadata against the blob id and stores it durably.</summary>
    /// <param name="blob">The blob id that the metadata must hash to.</param>
    /// <param name="metadata">The BCS-encoded BlobMetadata, without the id.</param>
    /// <param name="cancellation">Cancels the call. Data that is already durable is kept.</param>
    /// <exception cref="StorageNodeRefusalException">NotRegistered, InvalidMetadata, InvalidBlob, UnsupportedEncodingType;
    /// InvalidContentType when the bytes do not decode.</exception>
    ValueTask<StoreOutcome> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellation);

    /// <summary>Works like <see cref="PutMetadataAsync"/>, but may buffer the metadata until the blob is registered.</summary>
    /// <exception cref="StorageNodeRefusalException">The same reasons as for an ordinary upload, and CacheSaturated.</exception>
    ValueTask<StoreOutcome> PutPendingMetadataAsync(BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellation) =>
        PutMetadataAsync(blob, metadata, cancellation);

    /// <summary>Returns whether the node holds the metadata.</summary>
    ValueTask<StoredStatus> MetadataStatusAsync(BlobId blob, CancellationToken cancellation);

    /// <summary>Returns a sliver as a BCS-encoded SliverData.</summary>
    /// <exception cref="StorageNodeRefusalException">SliverNotFound, ForbiddenBlob, ShardNotAssigned.</exception>
    ValueTask<IMemoryOwner<byte>> GetSliverAsync(BlobId blob, SliverPairIndex pair, Axis axis, CancellationToken cancellation);

    /// <summary>Verifies a sliver against the stored metadata and makes it durable.</summary>
    /// <param name="pair">The pair index from the request path.</param>
    /// <param name="axis">The axis from the request path.</param>
    /// <param name="sliver">The BCS-encoded SliverData.</param>
    /// <param name="cancellation">Cancels the call. Data that is already durable is kept.</param>
    /// <exception cref="StorageNodeRefusalException">
    /// NotRegistered, MetadataNotFound, InvalidSliver (also for malformed bytes), SliverIndexMismatch, ShardNotAssigned.
    /// </exception>
    ValueTask<StoreOutcome> PutSliverAsync(
        BlobId blob, SliverPairIndex pair, Axis axis, ReadOnlyMemory<byte> sliver, CancellationToken cancellation);

    /// <summary>Works like <see cref="PutSliverAsync"/>, but may buffer the sliver until the blob is registered.</summary>
    /// <exception cref="StorageNodeRefusalException">The reasons for an ordinary upload, CacheSaturated, SliverTooLarge.</exception>
    ValueTask<StoreOutcome> PutPendingSliverAsync(
        BlobId blob, SliverPairIndex pair, Axis axis, ReadOnlyMemory<byte> sliver, CancellationToken cancellation) =>
        PutSliverAsync(blob, pair, axis, sliver, cancellation);

    /// <summary>Returns whether the node holds the sliver.</summary>
    /// <exception cref="StorageNodeRefusalException">The shard is not assigned to the node (ShardNotAssigned).</exception>
    ValueTask<StoredStatus> SliverStatusAsync(BlobId blob, SliverPairIndex pair, Axis axis, CancellationToken cancellation);

    /// <summary>Signs a confirmation that every shard of the node durably holds its sliver pair of the blob.</summary>
    /// <param name="persistence">Identifies the deletable blob object, or specifies a permanent blob.</param>
    /// <param name="wait">How long to wait for the registration, or zero not to wait.</param>
    /// <exception cref="StorageNodeRefusalException">
    /// NotRegistered (also if the object belongs to another blob or has another persistence type), MissingSlivers.
    /// </exception>
    ValueTask<SignedMessage> ConfirmAsync(BlobId blob, BlobPersistence persistence, TimeSpan wait, CancellationToken cancellation);

    /// <summary>Returns the status of the blob in the node's view of the ledger.</summary>
    ValueTask<BlobStatus> BlobStatusAsync(BlobId blob, CancellationToken cancellation);

    /// <summary>
    /// Returns the requested recovery symbols that the node has, with their proofs, as a BCS vector of GeneralRecoverySymbol.
    /// </summary>
    /// <exception cref="StorageNodeRefusalException">
    /// MetadataNotFound, SliverNotFound, ForbiddenBlob, SymbolNotPresentAtShards, InvalidFilter, NoSymbolsSpecified,
    /// RecoverySymbolOutOfRange.
    /// </exception>
    ValueTask<IMemoryOwner<byte>> GetRecoverySymbolsAsync(BlobId blob, SymbolFilter filter, CancellationToken cancellation);

    /// <summary>Returns symbols without proofs for systematic slivers, as a BCS map from sliver to symbols.</summary>
    /// <exception cref="StorageNodeRefusalException">
    /// MetadataNotFound, SliverNotFound, ForbiddenBlob, InvalidFilter, NoTargetSliversSpecified, RecoverySymbolOutOfRange.
    /// </exception>
    ValueTask<IMemoryOwner<byte>> GetDecodingSymbolsAsync(
        BlobId blob, Axis axis, IReadOnlyList<SliverIndex> targets, CancellationToken cancellation);

    /// <summary>Verifies an inconsistency proof in its untagged form, and signs an attestation that the blob is invalid.</summary>
    /// <exception cref="StorageNodeRefusalException">MetadataNotFound, InvalidProof.</exception>
    ValueTask<SignedMessage> JudgeProofAsync(BlobId blob, Axis axis, ReadOnlyMemory<byte> proof, CancellationToken cancellation);

    /// <summary>Returns the slivers of a shard to its owner in the current committee.</summary>
    /// <param name="sender">The public key that the sender claims to have signed with.</param>
    /// <exception cref="StorageNodeRefusalException">
    /// RequestUnauthorized, MessageVerificationFailed, InvalidEpoch, SliverCountExceedsLimit, ShardNotAssigned.
    /// </exception>
    ValueTask<ShardAnswer> SyncShardAsync(SignedMessage request, BlsPublicKey sender, CancellationToken cancellation);

    /// <summary>Returns the node's health report.</summary>
    /// <param name="detailed">Whether to list the shards one by one.</param>
    ValueTask<NodeHealth> HealthAsync(bool detailed, CancellationToken cancellation);
}

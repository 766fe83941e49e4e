using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Signatures;

namespace Walrus.Client.Writing;

/// <summary>The state that all nodes of one upload share.</summary>
internal sealed class UploadJob(
    VerifiedBlobMetadata metadata, BlobPersistence persistence, Epoch epoch, BlobUploaderOptions options, TimeProvider time) : IDisposable
{
    public VerifiedBlobMetadata Metadata => metadata;

    /// <summary>The BCS-encoded metadata that is sent to the nodes.</summary>
    public ReadOnlyMemory<byte> MetadataBody { get; } = BcsFormat.ToBytes(metadata.Metadata);

    /// <summary>The metadata as the first entry of a bundle.</summary>
    public byte[] MetadataEntry => field ??= SliverBundle.MetadataEntry(MetadataBody.Span);

    public BlobPersistence Persistence => persistence;

    /// <summary>The epoch for which the confirmations must be signed.</summary>
    public Epoch Epoch => epoch;

    public BlobUploaderOptions Options => options;

    /// <summary>The signing key of each member, or null for one that has to sign for itself.</summary>
    public BlsSecretKey?[] Keys { get; init; } = [];

    /// <inheritdoc cref="ConfirmationAggregator.VerifiesOwnSignature"/>
    public bool VerifiesOwnSignature { get; init; } = true;

    /// <summary>Whether the certificate also waits for the nodes that it does not need, as long as they respond.</summary>
    public bool AwaitsEveryNode => options.AwaitsEveryNode || metadata.EncodingType == EncodingType.Balanced;

    public TimeProvider Time => time;

    /// <summary>Limits the concurrent sliver requests across all nodes.</summary>
    public SemaphoreSlim Transfers { get; } = new(options.TransfersInAll);

    public NodeUpload[] CreateNodeUploads(CommitteeSnapshot committee, StorageNodeClients clients) => [.. committee.Members.Zip(
        Keys, (member, key) => new NodeUpload(this, member.Name, committee.PairsOf(member, metadata.BlobId), clients.For(member), key))];

    public Backoff NewBackoff() => new(options.FirstPause, options.LongestPause, time);

    public void Dispose() => Transfers.Dispose();
}

using Walrus.Core.Metadata;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Pending;

/// <summary>The parts of a blob that arrived before its registration. <see cref="PendingUploads"/> guards what changes in it.</summary>
/// <param name="Metadata">The metadata, which slivers are verified against.</param>
/// <param name="MetadataBytes">The same as they came.</param>
internal sealed record PendingBlob(VerifiedBlobMetadata Metadata, byte[] MetadataBytes)
{
    public Dictionary<SliverKey, byte[]> Slivers { get; } = [];

    /// <summary>The way to the store; from its beginning no more slivers are taken.</summary>
    public Task? Storing { get; set; }

    /// <summary>Whether the wait for its registration has ended: it is not kept if it cannot be stored.</summary>
    public bool IsGivenUp { get; set; }

    public long Bytes => MetadataBytes.LongLength + Slivers.Values.Sum(static sliver => sliver.LongLength);
}

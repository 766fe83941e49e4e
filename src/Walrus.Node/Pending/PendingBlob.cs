using Walrus.Core.Metadata;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Pending;

/// <summary>The parts of a blob that arrived before its registration. <see cref="PendingUploads"/> synchronizes all changes.</summary>
/// <param name="Metadata">The metadata, which slivers are verified against.</param>
/// <param name="MetadataBytes">The metadata in the form in which it was received.</param>
internal sealed record PendingBlob(VerifiedBlobMetadata Metadata, byte[] MetadataBytes)
{
    public Dictionary<SliverKey, byte[]> Slivers { get; } = [];

    /// <summary>The task that writes the blob to the store. No more slivers are accepted once it has started.</summary>
    public Task? Storing { get; set; }

    /// <summary>Whether the wait for the registration has ended. The blob is then discarded if it cannot be stored.</summary>
    public bool IsGivenUp { get; set; }

    public long Bytes => MetadataBytes.LongLength + Slivers.Values.Sum(static sliver => sliver.LongLength);
}

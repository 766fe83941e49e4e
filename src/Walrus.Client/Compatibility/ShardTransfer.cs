using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Client.Transfer;

/// <summary>
/// Fetches a shard's slivers from its previous owner, and verifies each sliver against its blob's metadata before storing it. Use one
/// instance per process; it is thread-safe.
/// </summary>
/// <param name="work">Runs request signing and sliver verification.</param>
/// <param name="tally">Counts the bytes read and stored.</param>
/// <param name="observer">An observer that is notified when a node sends invalid data.</param>
public sealed class ShardTransfer(StorageNodeClients clients, BoundedWork work, RecoveryTally tally, INodeObserver? observer = null)
{
    /// <summary>Fetches one batch. Returns the id of its last blob, or null if the node has no more slivers.</summary>
    /// <param name="source">The node that had the shard.</param>
    /// <param name="slice">The batch to request.</param>
    /// <param name="epoch">The current epoch.</param>
    /// <param name="receiver">The owner of the shard in this epoch.</param>
    /// <param name="cancellation">Cancels the call. Slivers that are already stored are kept.</param>
    /// <exception cref="StorageNodeRefusedException">The node rejected the request, possibly only temporarily.</exception>
    /// <exception cref="NodeUnreachableException">The node cannot be reached.</exception>
    /// <exception cref="InvalidNodeAnswerException">The node sent an invalid or unrequested sliver. Do not query it again.</exception>
    public async Task<BlobId?> FetchAsync(
        CommitteeMember source, ShardSlice slice, Epoch epoch, IShardReceiver receiver, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(receiver);
        SyncShardRequest request = new(slice.Shard, slice.Axis, slice.From, (ulong)slice.Count, epoch);
        SignedMessage signed =
            await work.RunAsync(() => SignedMessage.Sign(receiver.Key, epoch, request), cancellation).ConfigureAwait(false);
        BlobId? last = null;
        try
        {
            int taken = await clients.For(source).SyncShardAsync(
                signed, receiver.Key.PublicKey,
                async (sliver, token) =>
                {
                    using (sliver)
                    {
                        tally.Transferring(ShardSyncFormat.EntryOverhead + sliver.Body.Memory.Length);
                        RequireAskedFor(source, slice, last, sliver);
                        last = sliver.Blob;
                        await TakeAsync(source, slice, sliver, receiver, token).ConfigureAwait(false);
                    }
                },
                cancellation).ConfigureAwait(false);
            return taken <= slice.Count
                ? last
                : throw new InvalidNodeAnswerException(source.Url, $"{taken} slivers are more than the {slice.Count} asked for.");
        }
        catch (InvalidNodeAnswerException exception)
        {
            observer?.Observe(new NodeObservation(source, NodeObservationKind.Wrong, last ?? slice.From, null, slice.Axis, exception));
            throw;
        }
    }

    private static void RequireAskedFor(CommitteeMember source, ShardSlice slice, BlobId? last, SyncedSliver sliver)
    {
        if (sliver.Axis != slice.Axis)
            throw new InvalidNodeAnswerException(source.Url, $"A {sliver.Axis} sliver of shard {slice.Shard} was not asked for.");
        if (last is { } before ? sliver.Blob <= before : sliver.Blob < slice.From)
            throw new InvalidNodeAnswerException(
                source.Url, $"Blob {sliver.Blob} is out of order among the slivers of shard {slice.Shard}.");
    }

    private async Task TakeAsync(
        CommitteeMember source, ShardSlice slice, SyncedSliver sliver, IShardReceiver receiver, CancellationToken cancellationToken)
    {
        // A blob that this node no longer sees as certified may still have been certified when the other node checked.
        if (await receiver.FindMetadataAsync(sliver.Blob, cancellationToken).ConfigureAwait(false) is not { } metadata)
            return;
        try
        {
            await work.RunAsync(() => Verify(sliver, slice, metadata), cancellationToken).ConfigureAwait(false);
        }
        catch (ProtocolException ex)
        {
            throw new InvalidNodeAnswerException(
                source.Url, $"The {slice.Axis} sliver of shard {slice.Shard} of blob {sliver.Blob} is wrong: {ex.Message}", ex);
        }

        await receiver.KeepAsync(sliver.Blob, slice, sliver.Body.Memory, cancellationToken).ConfigureAwait(false);
        tally.Transferred(metadata, slice.Axis);
    }

    private static void Verify(SyncedSliver synced, ShardSlice slice, VerifiedBlobMetadata metadata)
    {
        RedStuffParameters parameters = metadata.Parameters;
        Sliver sliver = Sliver.FromBytes(synced.Body.Memory, slice.Axis);
        SliverIndex owed = parameters.SliverOf(parameters.PairOf(slice.Shard, synced.Blob), slice.Axis);
        if (sliver.Index != owed)
            throw new BcsException($"it is sliver {sliver.Index}, not {owed}");
        SliverVerifier.Verify(sliver, metadata);
    }
}

using Microsoft.Extensions.Logging;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Shards;

/// <summary>
/// Copies a blob's slivers from the former owners of their shards, verifies them, and stores them in bundles. It uses the ordinary read
/// routes, so the source can run any release. A source that does not support bundles is asked for individual slivers.
/// </summary>
internal sealed partial class BundleTransfer(
    FormerOwners owners, StorageNodeClients clients, BlobReader reader, RecoveryTally tally, NetworkClock clock,
    ILogger<BundleTransfer> logger)
{
    // Recovery yields the same slivers with only slightly more traffic, so the timeout for a slow source is short.
    private static readonly TimeSpan BundleTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Returns the memory needed for a bundle and for the responses that it is copied from, whose buffers are rounded up.
    /// </summary>
    public static long MemoryOf(VerifiedBlobMetadata metadata, int shards) =>
        3 * RepairedSlivers.BytesPerPair(metadata) * Math.Min(shards, RepairedSlivers.PairsPerBundle(metadata));

    /// <summary>
    /// Stores as many of the slivers as the former owners supply. As a last resort, it also tries owners that are being avoided.
    /// </summary>
    public async Task FetchAsync(LocalNode node, VerifiedBlobMetadata metadata, SliverKey[] wanted, bool isLastResort, BoundedWork work)
    {
        ILookup<ShardIndex, SliverKey> byShard = wanted.ToLookup(static key => key.Shard);
        foreach (ShardIndex[] shards in byShard.Select(static keys => keys.Key).Chunk(RepairedSlivers.PairsPerBundle(metadata)))
        {
            using RepairedSlivers slivers = new(metadata, shards);
            Bundle bundle = new(metadata, slivers, work);
            List<SliverSlot> arrived = [];
            List<SliverKey> missing = [.. shards.SelectMany(shard => byShard[shard])];
            await foreach (Func<ShardIndex, FormerOwner?> ownerOf in owners.ListChoicesAsync())
            {
                SliverSlot[][] fetched = await Task.WhenAll(
                    from key in missing
                    let owner = ownerOf(key.Shard)
                    where owner is not null && owner.Name != node.Name && (isLastResort || !owner.IsAvoided)
                    group key.Shard by (owner, key.Axis) into request
                    select FetchAsync(request.Key.owner, request.Key.Axis, request, bundle));
                HashSet<SliverSlot> slots = [.. fetched.SelectMany(static some => some)];
                arrived.AddRange(slots);
                missing.RemoveAll(key => slots.Contains(new SliverSlot(metadata.Parameters.PairOf(key.Shard, key.Blob), key.Axis)));
                if (missing.Count == 0)
                    break;
            }

            await slivers.StoreAsync(node.Store, arrived, CancellationToken.None);
        }
    }

    private async Task<SliverSlot[]> FetchAsync(FormerOwner owner, Axis axis, IEnumerable<ShardIndex> shards, Bundle bundle)
    {
        RedStuffParameters parameters = bundle.Metadata.Parameters;
        IEnumerable<SliverIndex> indices =
            shards.Select(shard => parameters.SliverOf(parameters.PairOf(shard, bundle.Metadata.BlobId), axis));
        SliverFetcher fetcher = new(bundle.Metadata, owner.AsCommittee, clients, bundle.Work, reader.Reputation);
        using CancellationTokenSource timeout = new(BundleTimeout, clock.Underlying);
        long started = clock.Underlying.GetTimestamp();
        SliverSlot?[] slots = await Task.WhenAll(
            from request in fetcher.Group(indices, axis)
            from sliver in fetcher.FetchGroup(request, axis, timeout.Token)
            select TakeAsync(owner, sliver, bundle));
        SliverSlot[] arrived = [.. slots.OfType<SliverSlot>()];
        if (owner.RecordSpeed((long)arrived.Length * bundle.Metadata.SliverLength(axis), clock.Underlying.GetElapsedTime(started)))
            Log.Avoided(logger, owner.Name, "it is too slow.");
        return arrived;
    }

    private async Task<SliverSlot?> TakeAsync(FormerOwner owner, Task<FetchedSliver> fetching, Bundle bundle)
    {
        long started = clock.Underlying.GetTimestamp();
        try
        {
            using FetchedSliver fetched = await fetching;
            tally.Transferring(Sliver.BcsLength(fetched.Sliver.Data.Length));
            tally.Transferred(bundle.Metadata, fetched.Sliver.Axis);
            return bundle.Slivers.Add(fetched.Sliver);
        }
        catch (Exception ex) when (ex is StorageNodeException or OperationCanceledException)
        {
            if (owner.RecordFailure(ex, clock.Underlying.GetElapsedTime(started)))
                Log.Avoided(logger, owner.Name, ex.Message);
            return null;
        }
    }

    private sealed record Bundle(VerifiedBlobMetadata Metadata, RepairedSlivers Slivers, BoundedWork Work);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Information, "The former shards of node {Source} are recovered from other nodes for now: {Why}")]
        public static partial void Avoided(ILogger logger, string source, string why);
    }
}

using System.Buffers;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Transfer;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Signatures;
using Walrus.Grains.Epochs;
using Walrus.Grains.Ledger;
using Walrus.Ledger;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Nodes.Shards;

/// <summary>One intake per storage node of this process.</summary>
internal sealed class ShardIntakes(
    LocalNodes nodes, LedgerReplica replica, ReadingCommittees committees, BlobReader reader, ILogger<ShardIntake> logger)
    : IDisposable
{
    private readonly Dictionary<string, ShardIntake> _intakes =
        nodes.All.ToDictionary(static node => node.Name, node => new ShardIntake(node, replica, committees, reader, logger));

    public ShardIntake For(LocalNode node) => _intakes[node.Name];

    public void Dispose()
    {
        foreach (ShardIntake intake in _intakes.Values)
            intake.Dispose();
    }
}

/// <summary>
/// The part of shard transfers that a node's shards share: the metadata that verify slivers, the store, and a limit on concurrency.
/// </summary>
internal sealed partial class ShardIntake(
    LocalNode node, LedgerReplica replica, ReadingCommittees committees, BlobReader reader, ILogger logger)
    : IShardReceiver, IDisposable
{
    private const int PageSize = 256;
    private const int ConcurrentBlobs = 8;
    private const int ConcurrentShards = 10;

    private readonly ConcurrencyLimiter _slots =
        new(new ConcurrencyLimiterOptions { PermitLimit = ConcurrentShards, QueueLimit = int.MaxValue });
    // Has no timer and is never disposed: transfers still read its token after the stop.
    private readonly CancellationTokenSource _stopping = new();
    private volatile Task _metadata = Task.CompletedTask;

    public BlsSecretKey Key => node.KeyIn(replica);

    /// <summary>Cancelled when the process stops.</summary>
    public CancellationToken Stopping => _stopping.Token;

    public bool IsFetchingMetadata => !_metadata.IsCompleted;

    /// <summary>Fetches the metadata of all blobs of earlier epochs, which a new member needs to verify slivers.</summary>
    public Task FetchMetadataAsync() => IsFetchingMetadata ? _metadata : _metadata = Task.Run(TryFetchMetadataAsync);

    /// <summary>Waits until one more shard may be transferred.</summary>
    public async Task<RateLimitLease> AcquireAsync()
    {
        await _metadata;
        return await _slots.AcquireAsync(1, Stopping);
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _slots.Dispose();
    }

    /// <summary>
    /// The first run of slivers after <paramref name="after"/> of which none is held; null when none is missing. What is held ends a run,
    /// so that a shard which comes back after an epoch away is not read once more.
    /// </summary>
    public ShardSlice? FindMissingRun(ShardIndex shard, Axis axis, BlobId? after)
    {
        BlobId? first = null;
        int count = 0;
        while (Page(after) is { Count: > 0 } page)
        {
            foreach ((BlobId blob, bool moves) in page)
            {
                if (!moves)
                    continue;
                bool isHeld = node.Store.ContainsSliver(new SliverKey(blob, shard, axis));
                if (first is { } from && (isHeld || count == ShardSyncFormat.MaxSlivers))
                    return new ShardSlice(shard, axis, from, count);
                if (isHeld)
                    continue;
                first ??= blob;
                count++;
            }

            after = page[^1].Blob;
        }

        return first is { } last ? new ShardSlice(shard, axis, last, count) : null;
    }

    private List<(BlobId Blob, bool Moves)> Page(BlobId? after) => replica.Read(machine =>
        machine.CertifiedBlobs(after, PageSize).Select(blob => (blob, machine.MovesWithShards(blob))).ToList());

    /// <summary>Metadata that the node does not hold come from any node, and are held from then on.</summary>
    public async ValueTask<VerifiedBlobMetadata?> FindMetadataAsync(BlobId blob, CancellationToken cancellationToken)
    {
        if (!replica.Read(machine => machine.MovesWithShards(blob)))
            return null;
        CommitteeSnapshot committee = committees.For(blob);
        if (await FindHeldAsync(blob, committee, cancellationToken) is { } held)
            return held;
        VerifiedBlobMetadata metadata = await reader.ReadMetadataAsync(blob, committee, cancellationToken);
        await node.Store.PutMetadataAsync(blob, BcsFormat.ToBytes(metadata.Metadata), cancellationToken);
        return await node.DropIfEndedAsync(replica, blob) ? null : metadata;
    }

    public async ValueTask KeepAsync(BlobId blob, ShardSlice slice, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken)
    {
        await node.Store.PutSliverAsync(new SliverKey(blob, slice.Shard, slice.Axis), bcs, cancellationToken);
        await node.DropIfEndedAsync(replica, blob);
    }

    private async Task TryFetchMetadataAsync()
    {
        try
        {
            if (await FetchMetadataAsync(Stopping) is > 0 and var unavailable)
                Log.MetadataUnavailable(logger, node.Name, unavailable);
        }
        catch (Exception failure) when (!Stopping.IsCancellationRequested)
        {
            // Each sliver that arrives asks for the metadata of its blob again.
            Log.MetadataFailed(logger, node.Name, failure);
        }
    }

    /// <summary>Returns the number of blobs whose metadata are unavailable.</summary>
    private async Task<int> FetchMetadataAsync(CancellationToken cancellationToken)
    {
        int unavailable = 0;
        ParallelOptions options = new() { MaxDegreeOfParallelism = ConcurrentBlobs, CancellationToken = cancellationToken };
        BlobId? after = null;
        while (replica.Read(machine => machine.CertifiedBlobs(after, PageSize)) is { Count: > 0 } page)
        {
            await Parallel.ForEachAsync(page.Where(blob => !node.Store.ContainsMetadata(blob)), options, async (blob, token) =>
            {
                try
                {
                    await FindMetadataAsync(blob, token);
                }
                catch (BlobUnavailableException)
                {
                    // Recovery tries again, with the blob's slivers.
                    Interlocked.Increment(ref unavailable);
                }
            });
            after = page[^1];
        }

        return unavailable;
    }

    private async Task<VerifiedBlobMetadata?> FindHeldAsync(BlobId blob, CommitteeSnapshot committee, CancellationToken cancellationToken)
    {
        try
        {
            using IMemoryOwner<byte>? bytes = await node.Store.ReadMetadataAsync(blob, cancellationToken);
            return bytes is null
                ? null
                : VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadata>(bytes.Memory.Span), committee.Parameters);
        }
        catch (SliverCorruptedException)
        {
            // The store has dropped them.
            return null;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Information, "Node {Node} cannot fetch the metadata of {Count} blobs yet.")]
        public static partial void MetadataUnavailable(ILogger logger, string node, int count);

        [LoggerMessage(2, LogLevel.Warning, "Node {Node} could not fetch the metadata of older blobs.")]
        public static partial void MetadataFailed(ILogger logger, string node, Exception failure);
    }
}

/// <summary>Which blobs go with a shard to its new owner.</summary>
public static class MovingBlobs
{
    /// <summary>Whether the blob has been certified since before this epoch. Later blobs reach the new owners as ordinary writes.</summary>
    public static bool MovesWithShards(this LedgerMachine machine, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return machine.FindBlob(blob) is { } info && info.IsCertified(machine.Epoch) && info.InitialCertifiedEpoch < machine.Epoch;
    }
}

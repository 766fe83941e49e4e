using System.Collections.Concurrent;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Client.Quilts;

/// <summary>
/// Fetches columns of a quilt, which are secondary slivers of its blob. If a node does not return a column in time, the column is recovered
/// from other nodes' symbols, so that reading a small file does not require the whole quilt.
/// </summary>
internal sealed class ColumnFetcher(
    VerifiedBlobMetadata metadata, CommitteeSnapshot committee, SliverFetcher fetcher, SliverRecoverer recoverer,
    MemoryBudget memory, BlobReaderOptions options, TimeProvider time)
{
    /// <summary>The size of a column in bytes.</summary>
    public int ColumnBytes => metadata.SliverLength(Axis.Secondary);

    /// <summary>How many bytes to fetch at a time.</summary>
    public int WindowBytes => fetcher.WindowBytes(options.WindowBytes, memory.IsAmple);

    /// <summary>The bytes that each node has served so far.</summary>
    public ServedTally Served => fetcher.Served;

    private CrossingRecovery Crossings => field ??= fetcher.CreateRecovery(time);

    /// <summary>Fetches consecutive columns, starting at <paramref name="first"/>.</summary>
    /// <exception cref="BlobUnavailableException">Too few nodes responded.</exception>
    /// <exception cref="MemoryBudgetException">The columns exceed the memory budget, or the wait for memory timed out.</exception>
    public async Task<ColumnBatch> FetchAsync(SliverIndex first, int count, CancellationToken cancellationToken)
    {
        MemoryLease lease =
            await memory.TakeInTurnAsync((long)count * ColumnBytes, options.MemoryWait, cancellationToken).ConfigureAwait(false);
        ColumnBatch batch = new(count, lease);
        try
        {
            ParallelOptions requests = new() { MaxDegreeOfParallelism = options.GatheringRequests, CancellationToken = cancellationToken };
            IEnumerable<SliverIndex> columns = SliverIndices.Between(first.Value, first.Value + count);
            ConcurrentQueue<SliverIndex> missing = [];
            await Parallel.ForEachAsync(fetcher.Group(columns, Axis.Secondary), requests, (group, stop) =>
                FetchAsync(batch, first, group, missing, stop)).ConfigureAwait(false);
            List<SliverIndex> left = await RecoverCheaplyAsync(batch, first, [.. missing.Order()], cancellationToken).ConfigureAwait(false);
            if (left.Count > 0)
                await Parallel.ForEachAsync(
                    left, requests, (column, stop) => RecoverWithProofsAsync(batch, first, column, stop)).ConfigureAwait(false);
            return batch;
        }
        catch
        {
            batch.Dispose();
            throw;
        }
    }

    private async ValueTask FetchAsync(
        ColumnBatch batch, SliverIndex first, SliverIndex[] group,
        ConcurrentQueue<SliverIndex> missing, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(fetcher.SlowAfter(group[0], Axis.Secondary), time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        foreach ((SliverIndex column, Task<FetchedSliver> fetch) in group.Zip(fetcher.FetchGroup(group, Axis.Secondary, stop.Token)))
        {
            try
            {
                batch.Put(column.Value - first.Value, await fetch.ConfigureAwait(false));
            }
            catch (Exception ex) when (ex is StorageNodeException or OperationCanceledException)
            {
                missing.Enqueue(column);
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Tries to recover columns from symbols without proofs, and returns the columns that are still missing.</summary>
    private async Task<List<SliverIndex>> RecoverCheaplyAsync(
        ColumnBatch batch, SliverIndex first, List<SliverIndex> missing, CancellationToken cancellationToken)
    {
        while (missing is [var next, ..])
        {
            SliverIndex[] lost = [.. missing.TakeWhile(column => column.Value < next.Value + Crossings.BatchWidth(Axis.Secondary))];
            if (await Crossings.TryRecoverAsync(lost, Axis.Secondary, cancellationToken).ConfigureAwait(false) is not { } recovered)
                break;
            foreach (FetchedSliver column in recovered)
                batch.Put(column.Sliver.Index.Value - first.Value, column);
            missing.RemoveRange(0, lost.Length);
        }

        return missing;
    }

    private async ValueTask RecoverWithProofsAsync(
        ColumnBatch batch, SliverIndex first, SliverIndex column, CancellationToken cancellationToken)
    {
        ObjectId holder = committee.HolderOf(metadata.Parameters.PairOf(column, Axis.Secondary), metadata.BlobId).NodeId;
        LostSliver lost = new(metadata, Axis.Secondary, column, []);
        batch.Put(
            column.Value - first.Value, await recoverer.RecoverAsync(lost, committee, holder, cancellationToken).ConfigureAwait(false));
    }
}

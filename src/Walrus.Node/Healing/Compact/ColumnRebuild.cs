using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Node.Expiry;
using Walrus.Node.Shards;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Healing.Compact;

/// <summary>
/// Rebuilds the lost columns of column blobs. Even one column requires decoding the whole blob, so each decode also stores the columns
/// that the other nodes of this process lack. A node waits only for its own disk.
/// </summary>
internal sealed class ColumnRebuild(
    CompactRecovery recovery, LocalNodes nodes, CommitteeDirectory committees, LedgerReplica replica, RepairBudget budget)
{
    private readonly ConcurrentDictionary<BlobId, Decode> _running = new();

    public CompactRecovery Recovery => recovery;

    /// <summary>Stores the columns that the node lacks. The caller flushes the store.</summary>
    /// <exception cref="BlobUnavailableException">Too few valid columns are available.</exception>
    /// <exception cref="InconsistentBlobException">Encoding the blob again gives another id.</exception>
    public async Task RebuildAsync(LocalNode node, VerifiedBlobMetadata metadata, CancellationToken cancellationToken)
    {
        while (node.Store.ListIncompleteShards(replica, metadata.BlobId, committees.ShardsOf(node.Name)).Length > 0)
        {
            node.ThrowIfStopped();
            await budget.Stalls.WaitAsync(node);
            Decode own = new(node, metadata);
            Decode decode = _running.GetOrAdd(metadata.BlobId, own);
            if (decode == own)
                RunAsync(own).Ignore();
            await decode.Finished.Task.WaitAsync(cancellationToken);
            if (decode.Writes.TryRemove(node, out Task? write))
            {
                await write;
                return;
            }

            // That decode did not include this node, so the next iteration must start another.
            Remove(decode);
        }
    }

    private static bool AcceptsColumns(LocalNode node) => node is { HasForeignSlivers: false, DiskFailure: null };

    private void Remove(Decode decode) => _running.TryRemove(KeyValuePair.Create(decode.Metadata.BlobId, decode));

    private async Task RunAsync(Decode decode)
    {
        try
        {
            int columns = ListRecipients(decode).Sum(static recipient => recipient.Shards.Length);
            await budget.RunAsync(recovery.MemoryOf(decode.Metadata, columns), work => DecodeAndStoreAsync(decode, work));
            decode.Finished.TrySetResult();
        }
        catch (Exception exception)
        {
            decode.Finished.TrySetException(exception);
        }
        finally
        {
            Remove(decode);
        }
    }

    private async Task DecodeAndStoreAsync(Decode decode, BoundedWork work)
    {
        VerifiedBlobMetadata metadata = decode.Metadata;
        List<Recipient> recipients = ListRecipients(decode);
        if (recipients.Count == 0)
            return;

        IColumnDecode columns = recovery.Prepare(metadata, recipients.SelectMany(static recipient => recipient.Shards));
        Task[] writes = [];
        try
        {
            if (!await recovery.RebuildAsync(metadata.BlobId, columns, [.. recipients.Select(static recipient => recipient.Id)], work))
                throw new InconsistentBlobException(metadata.BlobId);
            writes = [.. recipients.Select(recipient => Task.Run(() => StoreAsync(recipient, metadata, columns)))];
        }
        finally
        {
            DisposeAfterAsync(writes, columns).Ignore();
        }

        foreach ((Recipient recipient, Task write) in recipients.Zip(writes))
            decode.Writes[recipient.Node] = write;
        decode.Finished.SetResult();
        await Task.WhenAll(recipients.Zip(writes, (recipient, write) => budget.Stalls.WatchAsync(recipient.Node, write)));
    }

    private static async Task DisposeAfterAsync(Task[] writes, IColumnDecode columns)
    {
        // A node whose write fails still lacks the columns, so its own repair retries the write and reports the error.
        await Task.WhenAll(writes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await columns.DisposeAsync();
    }

    private List<Recipient> ListRecipients(Decode decode)
    {
        List<Recipient> recipients = [];
        CommitteeSnapshot committee = committees.Current;
        foreach (LocalNode node in nodes.All.Where(static node => !node.Stopped))
        {
            if (committee.Members.FirstOrDefault(member => member.Name == node.Name) is not { } seat)
                continue;
            if (budget.Stalls.Affect(node) || (node != decode.Requester && !AcceptsColumns(node)))
                continue;
            if (node.Store.ListIncompleteShards(replica, decode.Metadata.BlobId, seat.Shards) is [_, ..] shards)
                recipients.Add(new Recipient(node, seat.NodeId, shards));
        }

        return recipients;
    }

    private async Task StoreAsync(Recipient recipient, VerifiedBlobMetadata metadata, IColumnDecode columns)
    {
        LocalNode node = recipient.Node;
        if (!node.Store.ContainsMetadata(metadata.BlobId))
            await node.Store.PutMetadataAsync(metadata.BlobId, BcsFormat.ToBytes(metadata.Metadata));
        await columns.StoreAsync(node.Store, recipient.Shards);
        await node.DropIfEndedAsync(replica, metadata.BlobId);
    }

    private sealed record Recipient(LocalNode Node, ObjectId Id, ShardIndex[] Shards);

    private sealed class Decode(LocalNode requester, VerifiedBlobMetadata metadata)
    {
        public LocalNode Requester => requester;

        public VerifiedBlobMetadata Metadata => metadata;

        /// <summary>Completes when the blob is decoded and all writes have started.</summary>
        public TaskCompletionSource Finished { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentDictionary<LocalNode, Task> Writes { get; } = new();
    }
}

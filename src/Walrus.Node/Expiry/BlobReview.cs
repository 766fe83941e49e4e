using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Expiry;

/// <summary>
/// Decides whether to delete candidate blobs (control plane 5.6). The index, events and the audit only suggest candidates, and each
/// deletion is confirmed against an up-to-date ledger. A blob that is unknown to the ledger is kept for two epochs, because a newer ledger
/// that contains it may be restored.
/// </summary>
internal sealed partial class BlobReview(LocalNode node, LedgerReplica replica, ILogger logger)
{
    /// <summary>The number of blobs between flushes. Uploads wait while the store erases a page, which takes one seek per blob.</summary>
    public const int PageSize = 64;

    /// <summary>The number of epochs to keep a blob that is unknown to the ledger.</summary>
    public const uint EpochsUnknown = 2;

    private const int MaxWaiting = 32 << 10;

    private int _unknown;
    private bool _suspectsLoss;
    private bool _hasWritten;

    /// <summary>
    /// The epoch in which the ledger was last restored, or zero. Recorded end epochs may predate changes that the restore lost.
    /// </summary>
    public Epoch Restored { get; set; }

    /// <summary>
    /// The network time at which the grace period after a restore ends. Counting epochs is not enough, because the restored epoch may end
    /// immediately.
    /// </summary>
    public ulong GraceEndMs { get; set; }

    /// <summary>Whether a full or read-only disk has refused a change, which was skipped.</summary>
    public bool HasSkipped { get; set; }

    /// <summary>Whether so many blobs are awaiting deletion that no more candidates should be added.</summary>
    public bool IsFull => node.Ended.Count >= MaxWaiting;

    /// <summary>Deletes the candidate blobs that are no longer live, and corrects the recorded end epochs of the others.</summary>
    /// <param name="store">The node's store, or the part of it that holds the blobs.</param>
    /// <param name="blobs">The candidates for deletion.</param>
    /// <param name="wereClosed">Whether the blobs come from events, which proves that the ledger once contained them.</param>
    /// <param name="cancellationToken">Stops waiting for the ledger.</param>
    /// <exception cref="LedgerBehindException">Nothing was deleted.</exception>
    public async Task ReviewAsync(ISliverStore store, IEnumerable<BlobId> blobs, bool wereClosed, CancellationToken cancellationToken)
    {
        List<BlobId> absent = [];
        foreach (BlobId blob in blobs)
        {
            if (!await KeepIfLiveAsync(store, blob) && !node.Ended.ContainsKey(blob))
                absent.Add(blob);
        }

        // With a retention policy, the blobs are only queued here, and the ledger must catch up when their deletion is due.
        if (absent.Count > 0 && replica.Retention is null)
            await replica.RequireCaughtUpAsync(cancellationToken);
        foreach (BlobId blob in absent)
        {
            if (!await KeepIfLiveAsync(store, blob) && (wereClosed || !await KeepIfUnknownAsync(store, blob)))
                await WriteAsync(() => node.DropAsync(replica, blob));
        }

        await FlushAsync();
    }

    /// <summary>Deletes one page of the blobs that have waited long enough, and returns whether there may be more.</summary>
    /// <exception cref="LedgerBehindException">Nothing was deleted.</exception>
    public async Task<bool> DeleteDueAsync(CancellationToken cancellationToken)
    {
        if (replica.Retention is { } retention)
            await retention.LoadAsync();
        if (node.Ended.IsEmpty || !node.ListDue(replica).Any())
            return false;

        await replica.RequireCaughtUpAsync(cancellationToken);
        int deleted = 0;
        foreach (BlobId blob in node.ListDue(replica).Take(PageSize))
        {
            await WriteAsync(() => node.DeleteUnlessLiveAsync(replica, blob));
            node.Ended.TryRemove(blob, out _);
            deleted++;
        }

        await FlushAsync();
        return deleted == PageSize;
    }

    /// <summary>Logs how many unknown blobs were kept since the last call.</summary>
    public void ReportUnknown()
    {
        // Where uploads precede their registration, running and interrupted ones leave such blobs.
        bool isUsual = !_suspectsLoss && replica.Read(static machine => machine.IsActive(Feature.OneBlockStores));
        if (_unknown > 0 && isUsual)
            LogUnregistered(logger, node.Name, _unknown);
        else if (_unknown > 0)
            LogUnknown(logger, node.Name, _unknown);
        (_unknown, _suspectsLoss) = (0, false);
    }

    private async ValueTask<bool> KeepIfLiveAsync(ISliverStore store, BlobId blob)
    {
        if (replica.Read(machine => (machine.FindEnd(blob), machine.Epoch)) is not ({ } end, var now))
            return false;
        node.Ended.TryRemove(blob, out _);
        // Record a renewal only once the old end epoch is reached. A recorded end epoch that is too early does no harm.
        Epoch? noted = store.FindEnd(blob);
        if (noted is null || noted <= now || noted > end)
            await WriteAsync(() => store.SetEndAsync(blob, end));
        return true;
    }

    /// <summary>
    /// Keeps an unknown blob until its recorded end epoch. That came from the ledger, from an upload that preceded its registration, or
    /// from an earlier review that did not find the blob.
    /// </summary>
    private async ValueTask<bool> KeepIfUnknownAsync(ISliverStore store, BlobId blob)
    {
        (Epoch now, bool isBanned) = replica.Read(machine => (machine.Epoch, EndedBlobs.IsBanned(machine, blob)));
        Epoch? noted = store.FindEnd(blob);
        uint earliest = Restored.Value == 0 ? 0 : Restored.Value + EpochsUnknown;
        if (replica.Read(static machine => machine.Head.Header.TimestampMs) < GraceEndMs)
            earliest = Math.Max(earliest, now.Value + 1);
        Epoch end = new(Math.Max(earliest, Math.Min(noted?.Value ?? uint.MaxValue, now.Value + EpochsUnknown)));
        if (isBanned || end <= now)
            return false;
        _unknown++;
        // A recent restore may have lost the blob's registration. And only a registration can have set such a late end.
        _suspectsLoss |= earliest > now.Value || noted?.Value > now.Value + EpochsUnknown;
        if (noted != end)
            await WriteAsync(() => store.SetEndAsync(blob, end));
        return true;
    }

    private async ValueTask FlushAsync()
    {
        if (_hasWritten)
            await WriteAsync(() => node.Store.FlushAsync());
        _hasWritten = false;
    }

    private async ValueTask WriteAsync(Func<ValueTask> write)
    {
        try
        {
            await write();
            _hasWritten = true;
        }
        catch (StoreUnwritableException)
        {
            // Skip the change, because the health check reports the disk's failure. Other disks still work, and a later deletion may free
            // space on this one.
            HasSkipped = true;
        }
    }

    [LoggerMessage(
        2, LogLevel.Warning,
        "Node {Node} holds slivers that belong to no blob of the ledger (blobs: {Count}). "
        + "It keeps them for two epochs, in case a newer ledger comes back.")]
    private static partial void LogUnknown(ILogger logger, string node, int count);

    [LoggerMessage(
        3, LogLevel.Information,
        "Node {Node} holds slivers of uploads that have not been registered (blobs: {Count}). It keeps them for two epochs.")]
    private static partial void LogUnregistered(ILogger logger, string node, int count);
}

using Walrus.Core.Identifiers;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Replication.History;
using Walrus.Storage;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Adds the committee hand-overs and a recent snapshot to a recovery copy. Accesses the copy's disk only when there is something new.
/// </summary>
internal sealed class CopiedState(RecoveryDisk disk, IStorageDevice device, CopySource source)
{
    private const int BatchBytes = 4 << 20;

    private readonly LocalLedgerSnapshots _snapshots = new(device);
    private HashSet<Epoch>? _handovers;
    private long _considered;

    /// <summary>
    /// Adds the committee hand-overs and the newest snapshot to the recovery copy. Anything newer than the copy's last block is skipped,
    /// because a restore could not use it.
    /// </summary>
    public async Task UpdateAsync(CopyMark mark, CancellationToken cancellationToken)
    {
        await CopyHandoversAsync(mark.Head.Epoch, cancellationToken);
        IEnumerable<SavedSnapshot> saved = await source.Snapshots.ListAsync(cancellationToken);
        if (saved.FirstOrDefault(snapshot => snapshot.Position <= mark.Position) is not { } newest || newest.Position == _considered)
            return;

        IReadOnlyList<long> copied = await _snapshots.ListAsync(cancellationToken);
        if (await IsWorthCopyingAsync(newest, copied.DefaultIfEmpty().Max(), cancellationToken)
            && await SnapshotFolders.MatchesAsync(await newest.ReadHeaderAsync(cancellationToken), source.Journal, cancellationToken))
        {
            await CopySnapshotAsync(newest, cancellationToken);
            foreach (long older in copied)
                device.Delete(SnapshotFile.Name(older));
        }

        _considered = newest.Position;
    }

    private async Task CopyHandoversAsync(Epoch end, CancellationToken cancellationToken)
    {
        await using LocalCheckpointStore store = new(device);
        _handovers ??= [.. store.ListHandovers()];
        if (_handovers.Count + 1 >= end.Value)
            return;
        foreach (Epoch epoch in source.Checkpoints.ListHandovers().Where(epoch => epoch < end && !_handovers.Contains(epoch)))
        {
            if (await source.Checkpoints.FindHandoverAsync(epoch, cancellationToken) is not { } handover)
                continue;
            await store.PutHandoverAsync(epoch, handover);
            _handovers.Add(epoch);
        }
    }

    private async Task<bool> IsWorthCopyingAsync(SavedSnapshot snapshot, long copied, CancellationToken cancellationToken)
    {
        long transactions = 0;
        await foreach (JournalRecord record in source.Journal.ReadAsync(copied, cancellationToken))
        {
            if (record.Position >= snapshot.Position)
                break;
            transactions += Math.Max(1, BlockOutline.Of(record.Bytes)?.Transactions ?? 0);
            if (transactions >= source.Limits.SnapshotDistance)
                return true;
        }

        return false;
    }

    private async Task CopySnapshotAsync(SavedSnapshot snapshot, CancellationToken cancellationToken)
    {
        await using FileStream original = source.Snapshots.Open(snapshot.Position);
        device.Delete(SnapshotFile.TemporaryName);
        disk.RequireRoom(original.Length, mayUseReserve: false);

        // Reading the snapshot verifies it. Do that first, so that a damaged snapshot never replaces an intact one in the recovery copy.
        await snapshot.Folder.ReadAsync(snapshot.Position, cancellationToken).CountAsync(cancellationToken);
        try
        {
            await WriteTemporaryFileAsync(original, cancellationToken);
            device.Rename(SnapshotFile.TemporaryName, SnapshotFile.Name(snapshot.Position));
            device.SyncNames();
        }
        finally
        {
            device.Delete(SnapshotFile.TemporaryName);
        }
    }

    /// <summary>Writes at a limited rate and syncs often, so that the disk stays available for uploads.</summary>
    private async Task WriteTemporaryFileAsync(FileStream original, CancellationToken cancellationToken)
    {
        using IStorageFile file = device.Create(SnapshotFile.TemporaryName);
        ReadPace pace = new(new ScrubOptions { Time = source.Time });
        byte[] buffer = new byte[Math.Min(BatchBytes, original.Length)];
        while (await original.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            await file.WriteAsync(original.Position - count, [buffer.AsMemory(0, count)]);
            await file.SyncAsync();
            await pace.KeepAsync(count, cancellationToken);
        }
    }
}

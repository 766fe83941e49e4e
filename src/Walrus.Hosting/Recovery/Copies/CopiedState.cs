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
/// Adds the committee hand-overs and a recent snapshot to a recovery copy, and prunes it after the ledger. A copy drops records only when
/// it has two states to start from: the new beginning, and a later snapshot. Accesses the copy's disk only when there is something new.
/// </summary>
internal sealed class CopiedState(RecoveryDisk disk, CopyWriter writer, CopySource source)
{
    private const int BatchBytes = 4 << 20;

    private readonly IStorageDevice _device = writer.Device;
    private readonly LocalLedgerSnapshots _snapshots = new(writer.Device);
    private HashSet<Epoch>? _handovers;
    private (long Snapshot, long First) _considered;
    private long _newestCopied;

    /// <summary>
    /// Adds the committee hand-overs and the newest snapshot to the recovery copy. Anything newer than the copy's last block is skipped,
    /// because a restore could not use it.
    /// </summary>
    public async Task UpdateAsync(CopyMark mark, CancellationToken cancellationToken)
    {
        await CopyHandoversAsync(mark.Head.Epoch, cancellationToken);
        if (await FindFirstAsync(cancellationToken) is not { } first)
            return;
        await UpdateSnapshotAsync(mark, first, cancellationToken);
        if (_newestCopied > first + 1 && mark.Position > first && first > await writer.GetFirstAsync(cancellationToken))
        {
            ReadPace pace = new(new ScrubOptions { BytesPerEntry = 0, Time = source.Time });
            await writer.CopyBeginningAsync(first, bytes => pace.KeepAsync(bytes, cancellationToken), cancellationToken);
        }
    }

    /// <summary>Returns null while the ledger's database is away, which is no fault of this copy.</summary>
    private async Task<long?> FindFirstAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await source.Journal.GetFirstAsync(cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private async Task UpdateSnapshotAsync(CopyMark mark, long first, CancellationToken cancellationToken)
    {
        IEnumerable<SavedSnapshot> saved = await source.Snapshots.ListAsync(cancellationToken);
        SavedSnapshot? newest = saved.FirstOrDefault(snapshot => snapshot.Position <= mark.Position);
        if (newest is null || (newest.Position, first) == _considered)
            return;

        IReadOnlyList<long> copied = await _snapshots.ListAsync(cancellationToken);
        _newestCopied = copied.DefaultIfEmpty().Max();
        if (await IsWorthCopyingAsync(newest, _newestCopied, first, cancellationToken)
            && await SnapshotFolders.MatchesAsync(await newest.ReadHeaderAsync(cancellationToken), source.Journal, cancellationToken))
        {
            // A copy that waits for this snapshot gets the space back when it is pruned, and would otherwise fill the reserve for good.
            await CopySnapshotAsync(newest, mayUseReserve: first > await writer.GetFirstAsync(cancellationToken), cancellationToken);
            _newestCopied = newest.Position;
            foreach (long older in copied)
                _device.Delete(SnapshotFile.Name(older));
        }

        _considered = (newest.Position, first);
    }

    private async Task CopyHandoversAsync(Epoch end, CancellationToken cancellationToken)
    {
        await using LocalCheckpointStore store = new(_device);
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

    private async Task<bool> IsWorthCopyingAsync(SavedSnapshot snapshot, long copied, long first, CancellationToken cancellationToken)
    {
        if (first != ILedgerJournal.Whole && copied <= first + 1)
            return snapshot.Position > first + 1;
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

    private async Task CopySnapshotAsync(SavedSnapshot snapshot, bool mayUseReserve, CancellationToken cancellationToken)
    {
        await using FileStream original = source.Snapshots.Open(snapshot.Position);
        _device.Delete(SnapshotFile.TemporaryName);
        disk.RequireRoom(original.Length, mayUseReserve);

        // Reading the snapshot verifies it. Do that first, so that a damaged snapshot never replaces an intact one in the recovery copy.
        await snapshot.Folder.ReadAsync(snapshot.Position, cancellationToken).CountAsync(cancellationToken);
        try
        {
            await WriteTemporaryFileAsync(original, cancellationToken);
            _device.Rename(SnapshotFile.TemporaryName, SnapshotFile.Name(snapshot.Position));
            _device.SyncNames();
        }
        finally
        {
            _device.Delete(SnapshotFile.TemporaryName);
        }
    }

    /// <summary>Writes at a limited rate and syncs often, so that the disk stays available for uploads.</summary>
    private async Task WriteTemporaryFileAsync(FileStream original, CancellationToken cancellationToken)
    {
        using IStorageFile file = _device.Create(SnapshotFile.TemporaryName);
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

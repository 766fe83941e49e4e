using Walrus.Hosting.Backups;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Replication.History;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery;

/// <summary>The verified parts that a restore takes from the disks.</summary>
/// <param name="Names">The copy with the newest intact S3 catalog that matches the chosen ledger. Null if there is none.</param>
/// <param name="PassedOver">The copies that have a longer journal than the chosen one, but were rejected as damaged.</param>
/// <param name="WithNewerNames">The damaged copies whose catalog is newer than the chosen one, even if their journal is not.</param>
internal sealed record SelectedCopies(
    StoredCopy Ledger, StoredCopy? Names, SavedState State, List<StoredCopy> PassedOver, List<StoredCopy> WithNewerNames);

/// <summary>Verifies one network's recovery copies, and chooses which ones to restore from. Changes nothing.</summary>
/// <param name="copies">The copies, the longest first.</param>
internal sealed class CopySelection(List<StoredCopy> copies, ProgressLog progress, CancellationToken cancellationToken)
{
    /// <exception cref="BackupException">No copy is valid, or two copies diverge.</exception>
    public async Task<SelectedCopies> RunAsync()
    {
        List<StoredCopy> withIntactNames = [];
        foreach (StoredCopy copy in copies)
        {
            if (await TryAsync(copy, () => copy.ReadNamesAsync(static _ => ValueTask.CompletedTask, cancellationToken)))
                withIntactNames.Add(copy);
        }

        // Prefer the copies with an intact S3 catalog. The others are still usable, because the catalog can be restored from a snapshot.
        foreach (StoredCopy copy in withIntactNames.Union(copies))
        {
            List<StoredCopy> outside = [];
            if (!await TryAsync(copy, async () => outside = await ListOutsideAsync(copy)))
                continue;
            RequireSameHistory(copy, outside);
            StoredCopy? names = withIntactNames.Except(outside)
                .Where(static other => other.Mark.Names is not null)
                .MaxBy(static other => other.Mark.Names!, CopiedNames.ByAge);
            List<StoredCopy> newer = [.. copies.Except(withIntactNames).Where(other => IsNewer(other.Mark.Names, names?.Mark.Names))];
            SavedState state = await FindStateAsync([.. copies.Except(outside)], await copy.GetFirstAsync(cancellationToken));
            return new SelectedCopies(copy, names, state, outside, newer);
        }

        throw Restore.Refuse("Every recovery copy on these disks is damaged. Add the server's other disks, or restore a backup.");
    }

    private static bool IsNewer(CopiedNames? names, CopiedNames? chosen) =>
        names is { Version: { } version } && names.End != chosen?.End && (chosen?.Version is not { } other || other.IsBefore(version));

    private static void RequireSameHistory(StoredCopy chosen, List<StoredCopy> outside)
    {
        if (outside.Find(other => other.Mark.Position <= chosen.Mark.Position) is not { } diverging)
            return;
        throw Restore.Refuse(
            $"Two copies diverge: {chosen.Describe()}, and {diverging.Describe()}. Rename the folder of the one that you do not want, or "
            + "leave its disk out of this command.");
    }

    /// <summary>Verifies a copy's journal and its beginning, and returns the copies that are ahead of it or diverge from it.</summary>
    private async Task<List<StoredCopy>> ListOutsideAsync(StoredCopy copy)
    {
        await copy.ReadBeginningAsync(cancellationToken).CountAsync(cancellationToken);
        return await StoredCopy.ListOutsideAsync(copy.ReadKeptAsync(cancellationToken).Select(Report), copies);

        JournalRecord Report(JournalRecord record)
        {
            progress.Report($"Verified {record.Position:N0} of {copy.Mark.Position:N0} records in {copy.Folder}", cancellationToken);
            return record;
        }
    }

    /// <summary>Searches the recovery copies for committee hand-overs and for the newest intact snapshot after a position.</summary>
    private async Task<SavedState> FindStateAsync(List<StoredCopy> agreeing, long first)
    {
        List<SavedHandover> handovers = [];
        SavedSnapshot? newest = null;
        foreach (StoredCopy copy in agreeing)
        {
            await TryAsync(copy, async () => handovers.AddRange(await copy.ReadHandoversAsync(cancellationToken)));
            await TryAsync(copy, async () => newest = await FindSnapshotAsync(copy, after: newest?.Position ?? first) ?? newest);
        }

        return new SavedState(newest?.ReadFrames(cancellationToken), [.. handovers.DistinctBy(static handover => handover.Epoch)]);
    }

    private async Task<SavedSnapshot?> FindSnapshotAsync(StoredCopy copy, long after)
    {
        long position = (await copy.Snapshots.ListAsync(cancellationToken)).FirstOrDefault(saved => saved <= copy.Mark.Position);
        if (position <= after)
            return null;
        await copy.Snapshots.ReadAsync(position, cancellationToken).CountAsync(cancellationToken);
        return new SavedSnapshot(copy.Snapshots, position);
    }

    private async Task<bool> TryAsync(StoredCopy copy, Func<Task> read)
    {
        progress.Report($"Verifying {copy.Folder}", cancellationToken);
        try
        {
            await read();
            return true;
        }
        catch (Exception ex) when (RecoveryFolder.IsDiskFault(ex))
        {
            progress.Warn($"A part of the recovery copy in {copy.Folder} cannot be used. {ex.Message}");
            return false;
        }
    }
}

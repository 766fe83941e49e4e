using Walrus.Hosting.Backups.Targets;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.Hosting.Backups.Runs;

internal sealed record PruningResult(long Backups, long Blobs);

/// <summary>
/// Removes the oldest backups, and the blobs that no remaining list names. It first reads everything that stays, and deletes nothing if any
/// of that is unreadable. A backup disappears before its blobs, and its list after them, so the next pruning finishes a killed one.
/// </summary>
internal sealed class Pruning(BackupTarget target, ProgressLog progress)
{
    private const int FilesPerBatch = 500;

    /// <summary>Throws if another run of this server may have begun. It is called before each batch of deletions.</summary>
    public required Func<CancellationToken, Task> RequireTurnAsync { get; init; }

    /// <summary>The <see cref="StoredBackup.Restored"/> of this server's backups. Those of a drill can stand in for no other.</summary>
    public DateTimeOffset? Restored { get; init; }

    /// <summary>Keeps the backups that can restore any moment of the last <paramref name="keep"/>, and the newest complete one.</summary>
    /// <param name="now">The time as far as the server trusts it.</param>
    public async Task<PruningResult> RunAsync(TimeSpan keep, DateTimeOffset now, CancellationToken cancellationToken)
    {
        List<long> lists = await target.ListNumbersAsync(TargetNames.Lists, cancellationToken);
        using BlobIndex index = new(target);
        long firstKept;
        try
        {
            List<StoredBackup> backups = [];
            foreach (long number in await target.ListBackupsAsync(cancellationToken))
                backups.Add(await target.ReadBackupAsync(number, cancellationToken));
            firstKept = FindFirstKept(backups.FindAll(backup => !backup.MayBeDrill || backup.Restored == Restored), keep, now);
            if (!lists.Concat(backups.Select(static backup => backup.Number)).Any(number => number < firstKept))
                return new PruningResult(0, 0);
            await ReadKeptAsync(backups.FindAll(backup => backup.Number >= firstKept), lists, index, cancellationToken);
        }
        catch (DamagedFileException damage)
        {
            throw new BackupException($"Nothing was pruned. {damage.Message} {TargetCheck.RemovalAdvice}", damage);
        }

        await index.LoadCopiesAsync(progress, cancellationToken);
        long removed = await DeleteBeforeAsync(TargetNames.Backups, firstKept, lists, cancellationToken);
        await DeleteBeforeAsync(TargetNames.Archives, firstKept, lists, cancellationToken);
        await DeleteBeforeAsync(TargetNames.Absent, firstKept, lists, cancellationToken);
        long blobs = await DeleteAsync(index.ListUnneededFiles(), lists, cancellationToken);
        await DeleteBeforeAsync(TargetNames.Lists, firstKept, lists, cancellationToken);
        return new PruningResult(removed, blobs);
    }

    private static long FindFirstKept(List<StoredBackup> backups, TimeSpan keep, DateTimeOffset now)
    {
        if (backups.FindLast(static backup => backup.IsComplete) is not { } complete)
            return 0;
        int expired = SnapshotRetention.CountExpired(backups.ConvertAll(static backup => backup.Taken), now, keep);
        return Math.Min(backups[expired].Number, complete.Number);
    }

    /// <summary>Reads the backups that stay, and the lists of unfinished runs that are newer than the oldest of them.</summary>
    private async Task ReadKeptAsync(List<StoredBackup> kept, List<long> lists, BlobIndex index, CancellationToken cancellationToken)
    {
        foreach (StoredBackup backup in kept)
        {
            progress.Report($"Checking the archive of backup {backup.Number}", cancellationToken);
            (await target.OpenArchiveAsync(backup.Number, cancellationToken)).Dispose();
        }

        foreach (long number in lists.Union(kept.Select(static backup => backup.Number)).Where(number => number >= kept[0].Number).Order())
        {
            progress.Report($"Reading the list of backup {number}", cancellationToken);
            await foreach (ListedBlob blob in target.ReadListAsync(number, cancellationToken))
                index.Add(blob, number);
        }
    }

    private async Task<long> DeleteBeforeAsync(string folder, long firstKept, List<long> lists, CancellationToken cancellationToken)
    {
        IEnumerable<long> old = (await target.ListNumbersAsync(folder, cancellationToken)).Where(number => number < firstKept);
        return await DeleteAsync(old.Select(number => TargetNames.Of(folder, number)), lists, cancellationToken);
    }

    /// <summary>Deletes files for good, and returns how many, without the marks. It stops when a new run has stored its list.</summary>
    private async Task<long> DeleteAsync(IEnumerable<string> files, List<long> lists, CancellationToken cancellationToken)
    {
        long count = 0;
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = BlobWork.AtOnce, CancellationToken = cancellationToken };
        foreach (string[] batch in files.Chunk(FilesPerBatch))
        {
            await RequireTurnAsync(cancellationToken);
            if ((await target.ListNumbersAsync(TargetNames.Lists, cancellationToken)).Except(lists).Any())
                throw new BackupException("The pruning has stopped, because another run has begun in this target.");

            // A mark outlives its copy, which would otherwise count as intact after a kill.
            ILookup<bool, string> marks = batch.ToLookup(static file => file.StartsWith(TargetNames.Damaged, StringComparison.Ordinal));
            await Parallel.ForEachAsync(marks[false], parallel, async (file, stop) => await target.Store.DeleteAsync(file, stop));
            await Parallel.ForEachAsync(marks[true], parallel, async (file, stop) => await target.Store.DeleteAsync(file, stop));
            progress.Report($"Deleted {count += marks[false].Count():N0} files", cancellationToken);
        }

        target.Store.Sync();
        return count;
    }
}

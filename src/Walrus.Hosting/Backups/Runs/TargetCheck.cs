using Walrus.Client.Text;
using Walrus.Client.Work;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Targets;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>A damaged file of a backup, or a blob without an intact copy. For a blob, <c>Backup</c> is the newest that needs it.</summary>
internal sealed record Damage(long Backup, BlobId? Blob, string Reason);

/// <summary><c>Damage</c> lists at most a thousand of the <c>Damaged</c> files and blobs.</summary>
internal sealed record CheckResult(long Backups, long Blobs, long Bytes, long Damaged, List<Damage> Damage);

/// <summary>
/// Reads every archive, list and blob of a target's backups, and computes each blob's id. It marks a damaged copy, so that the next run
/// stores the blob again under another name. It needs no server.
/// </summary>
internal sealed class TargetCheck(BackupTarget target, ProgressLog progress)
{
    public const string RemovalAdvice = "To give up a damaged backup, delete the files with its number in backups, archives and lists.";

    private const int MaxListed = 1000;

    private readonly List<Damage> _damage = [];
    private long _blobs, _bytes, _damaged;

    public async Task<CheckResult> RunAsync(CancellationToken cancellationToken)
    {
        await target.CheckHeadersAsync(mayAdd: false, progress, cancellationToken);
        using BlobIndex index = new(target);
        List<long> backups = await target.ListBackupsAsync(cancellationToken);
        foreach (long number in backups)
            await CheckBackupAsync(number, index, cancellationToken);

        await index.LoadCopiesAsync(progress, cancellationToken);
        using BoundedWork checks = new();
        await BlobWork.ForEachAsync(index.ListAll(), (blob, stop) => CheckBlobAsync(blob, checks, stop), cancellationToken);
        return new CheckResult(backups.Count, _blobs, _bytes, _damaged, [.. _damage.OrderBy(static found => (found.Backup, found.Blob))]);
    }

    private async Task CheckBackupAsync(long number, BlobIndex index, CancellationToken cancellationToken)
    {
        progress.Report($"Checking backup {number}", cancellationToken);
        await TryAsync(async () => (await target.OpenArchiveAsync(number, cancellationToken)).Dispose());
        await TryAsync(async () =>
        {
            // The absent blobs are a part of the list, in the same order.
            StoredBackup backup = await target.ReadBackupAsync(number, cancellationToken);
            await using IAsyncEnumerator<ListedBlob> absent =
                target.ReadAbsentAsync(backup, cancellationToken).GetAsyncEnumerator(cancellationToken);
            bool hasAbsent = await absent.MoveNextAsync();
            await foreach (ListedBlob blob in target.ReadListAsync(number, cancellationToken))
            {
                if (hasAbsent && absent.Current.Id == blob.Id)
                    hasAbsent = await absent.MoveNextAsync();
                else
                    index.Add(blob, number);
            }
        });

        async Task TryAsync(Func<Task> read)
        {
            try
            {
                await read();
            }
            catch (DamagedFileException exception)
            {
                await ReportAsync(new Damage(number, Blob: null, exception.Message), cancellationToken);
            }
        }
    }

    private async Task CheckBlobAsync(IndexedBlob blob, BoundedWork checks, CancellationToken cancellationToken)
    {
        progress.Report($"Checked {Interlocked.Increment(ref _blobs):N0} blobs, {HumanText.Size(_bytes)}", cancellationToken);
        Interlocked.Add(ref _bytes, blob.Blob.Size);
        foreach (BlobCopy copy in blob.Copies)
        {
            using Spool? content = await target.TryReadAsync(copy, cancellationToken);
            if (content is not null
                && await checks.RunAsync(() => blob.Blob.Matches(content.Source, target.Parameters, cancellationToken), cancellationToken))
                return;
            await MarkAsync(copy, cancellationToken);
        }

        string reason = blob.NextCopy.Number == 0 ? "It is missing." : "It is damaged.";
        await ReportAsync(new Damage(blob.LastBackup, blob.Blob.Id, reason), cancellationToken);
    }

    private async Task MarkAsync(BlobCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            await target.AddAsync(copy.Mark, new MemoryBlobSource(ReadOnlyMemory<byte>.Empty), cancellationToken);
        }
        catch (BackupException exception)
        {
            progress.Warn($"No run will replace {copy.File}, because its damage cannot be recorded. {exception.Message.Visible()}");
        }
    }

    /// <summary>Records damage, unless the backup has been pruned while this check ran.</summary>
    private async Task ReportAsync(Damage damage, CancellationToken cancellationToken)
    {
        if (_damaged < MaxListed && !(await target.ListBackupsAsync(cancellationToken)).Contains(damage.Backup))
            return;
        lock (_damage)
        {
            if (++_damaged <= MaxListed)
                _damage.Add(damage);
        }
    }
}

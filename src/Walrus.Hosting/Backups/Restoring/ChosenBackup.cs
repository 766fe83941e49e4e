using Walrus.Hosting.Backups.Targets;

namespace Walrus.Hosting.Backups.Restoring;

/// <summary>The backup of a target that a restore uses.</summary>
internal sealed record ChosenBackup(BackupTarget Target, StoredBackup Backup)
{
    /// <param name="number">The backup that the operator has named, or null for the newest.</param>
    public static async Task<ChosenBackup> FindAsync(BackupTarget target, long? number, CancellationToken cancellationToken)
    {
        List<long> numbers = await target.ListBackupsAsync(cancellationToken);
        if (numbers is [])
            throw Restore.Refuse($"No backup in {target.Store.Place} has finished.");
        if (number is { } named && !numbers.Contains(named))
            throw Restore.Refuse($"There is no backup {named} in {target.Store.Place}. `walrus backup list` shows the others.");

        StoredBackup backup = await ReadAsync(number ?? numbers[^1], target.ReadBackupAsync, cancellationToken);
        if (number is null)
            await RivalBackups.RequireNoneAsync(target, backup, cancellationToken);
        return new ChosenBackup(target, backup);
    }

    /// <param name="data">The data folder, whose disk holds a large archive meanwhile. The folder need not exist yet.</param>
    public Task<BackupArchive> OpenArchiveAsync(string? data, ProgressLog progress, CancellationToken cancellationToken)
    {
        progress.Report($"Reading the archive of backup {Backup.Number}", cancellationToken);
        Target.ScratchFolder = FindExistingFolder(data);
        return ReadAsync(Backup.Number, Target.OpenArchiveAsync, cancellationToken);
    }

    private static string? FindExistingFolder(string? path) =>
        path is null || Directory.Exists(path) ? path : FindExistingFolder(Path.GetDirectoryName(path));

    /// <summary>Never falls back to an older backup, because the operator must know that newer changes are given up.</summary>
    private static async Task<T> ReadAsync<T>(long backup, Func<long, CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        try
        {
            return await read(backup, cancellationToken);
        }
        catch (DamagedFileException exception)
        {
            throw Restore.Refuse($"Backup {backup} cannot be restored. {exception.Message} Name an earlier one with --backup.");
        }
    }
}

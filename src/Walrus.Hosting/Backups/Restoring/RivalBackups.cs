using Walrus.Client.Text;
using Walrus.Hosting.Backups.Targets;

namespace Walrus.Hosting.Backups.Restoring;

/// <summary>
/// Finds out whether a target's newest backup may come from the wrong server: from a drill, or from one that has gone on after it was
/// replaced. Such a backup is not refused when it is made, because a real server that was restored would then have no backups at all.
/// </summary>
internal static class RivalBackups
{
    /// <summary>Throws if the operator has to say which server's backup to restore.</summary>
    public static async Task RequireNoneAsync(BackupTarget target, StoredBackup newest, CancellationToken cancellationToken)
    {
        List<StoredBackup> backups = await target.ReadIntactBackupsAsync(cancellationToken);
        IEnumerable<StoredBackup> rivals = newest.MayBeDrill
            ? backups
            : backups.SkipWhile(backup => backup.Restored != newest.Restored).Where(static backup => !backup.MayBeDrill);
        if (rivals.LastOrDefault(backup => backup.Restored != newest.Restored) is { } rival)
        {
            throw Restore.Refuse(
                $"Several servers have backed up into {target.Store.Place}. {Describe(newest)} {Describe(rival)} "
                + "Name the backup that you want with --backup.");
        }
    }

    private static string Describe(StoredBackup backup)
    {
        string server = backup.Restored is { } date ? $"a server that was restored at {HumanText.Time(date)}" : "the original server";
        string doubt = backup.MayBeDrill ? ", and may be a drill" : "";
        return $"Backup {backup.Number} of {HumanText.Time(backup.Taken)} is from {server}{doubt}.";
    }
}

namespace Walrus.Client.Health;

// The problems of the copies from which a lost data folder or database is rebuilt.
internal static partial class Problems
{
    public static readonly ProblemKind BackupOverdue = new("backup_overdue", Risk.WeakensProtection)
    {
        Title = new("A backup is overdue", "A backup was overdue"),
        Cause = "The last complete [backup](../run/backup.md#watch-it) is older than 26 hours, and than one and a half times the longest "
            + "recent gap between backups.",
        Remedy = "Run `walrus backup --to` as usual, and fix what it reports. If you have stopped for good, run `walrus backup forget`.",
        Manual = "run/backup.md#watch-it",
        Reporter = "S3",
        HasPublicReason = true,
    };

    public static readonly ProblemKind DatabaseWentBack = new("database_went_back", Risk.LosesData)
    {
        Title = new("The cluster's database has gone back in time", "The cluster's database had gone back in time"),
        Cause = "The database lacks commits that the cluster has acknowledged, or its recovery is unfinished. This follows a failover to a "
            + "standby that was behind, an older dump or a lost volume.",
        Remedy = "Put the right database back, and the cluster continues by itself. If it is lost, run `walrus cluster recover`.",
        Manual = "run/recovery.md#recover-a-cluster",
        Reporter = "cluster",
        Stops = ListenerRoles.S3,
        Hinders = NodeDuties.Votes | NodeDuties.Uploads,

        // An old primary that has thawed looks the same. The pool asks every host each second, and then turns to the new primary.
        Grace = TimeSpan.FromSeconds(3),
    };

    public static readonly ProblemKind DatabaseRecovered = new("database_recovered", Risk.LosesData)
    {
        Title = new("The cluster's database is being recovered", "The cluster's database was recovered"),
        Cause = "`walrus cluster recover` has brought back a database that was empty or older.",
        Remedy = "Store again what was written between the times in the details, and delete again what was deleted then.",
        Manual = "run/recovery.md#recover-a-cluster",
        IsEvent = true,
    };

    public static readonly ProblemKind Restoring = new("restoring", Risk.FailsRequests)
    {
        Title = new("The files are coming back from a backup", "The files were coming back from a backup"),
        Cause = "`walrus restore --from` has not brought every blob back yet. Reads of the others get 503, and the epoch stands still.",
        Remedy = "Wait, and keep the backup's target connected. If the details name an obstacle, remove it.",
        Manual = "run/backup.md#restore-from-a-target",
    };

    public static readonly ProblemKind RecoveryBehind = new("recovery_behind", Risk.WeakensProtection)
    {
        Title = new("No disk has a current recovery copy", "No disk had a current recovery copy"),
        Cause = "No [recovery copy](../run/recovery.md) is current.",
        Remedy = "Take a backup, because the disks cannot replace a lost data folder. "
            + "Then fix the disks or S3's database, as the log says.",
        Reporter = "with `--disks`, or a cluster's node",
        After = "5 min",
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind RecoveryWindow = new("recovery_window", Risk.WeakensProtection)
    {
        Title = new(
            "The latest changes are not protected against a loss of the data folder",
            "The latest changes were not protected against a loss of the data folder"),
        Cause = "Too few disks keep up with the [commit log](../run/recovery.md#what-can-be-lost), so requests no longer wait for it. "
            + "Or that has happened three times in the last minute.",
        Remedy = "Fix the disks or S3's database, as the log says. This ends when the disks have caught up.",
        Reporter = "a single server with `--disks`",

        // A disk that wakes up should raise no alarm.
        Grace = TimeSpan.FromSeconds(5),
    };

    public static readonly ProblemKind RecoveryCopyFailing = new("recovery_copy_failing", Risk.WeakensProtection)
    {
        Title = new("The recovery copy on a disk is falling behind", "The recovery copy on a disk was falling behind"),
        Cause = "A working disk cannot keep its recovery copy up to date.",
        Remedy = "Free some space on the disk that the log names, or correct its permissions.",
        Reporter = "with `--disks`, or a cluster's node",
        After = "5 min",
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind RecoveryKeysFailing = new("recovery_keys_failing", Risk.WeakensProtection)
    {
        Title = new("The keys on the disks cannot be kept up to date", "The keys on the disks could not be kept up to date"),
        Cause = "A share of the keys cannot be written or erased, or too few disks have one.",
        Remedy = "Take a backup, because the keys may exist only in the data folder. Then repair or replace the disks.",
        Reporter = "with `--disks`",
        After = "5 min",
    };
}

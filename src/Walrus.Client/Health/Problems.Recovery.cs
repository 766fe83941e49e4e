namespace Walrus.Client.Health;

// The problems of the copies from which a lost data folder or database is rebuilt.
internal static partial class Problems
{
    public static readonly ProblemKind RecoveryBehind = new("recovery_behind", Risk.Unknown)
    {
        Title = new("{subject} has the problem recovery_behind", "{subject} had the problem recovery_behind"),
        Summary = "No disk has a current recovery copy.",
        Cause = "No [recovery copy](../run/recovery.md) is current.",
        Remedy = "Take a backup, because the disks cannot replace a lost data folder. "
            + "Then fix the disks or S3's database, as the log says.",
        Reporter = "with three disks, or a cluster's node",
        After = "5 min",
    };

    public static readonly ProblemKind RecoveryWindow = new("recovery_window", Risk.Unknown)
    {
        Title = new("{subject} has the problem recovery_window", "{subject} had the problem recovery_window"),
        Summary = "The latest changes would be lost with the data folder.",
        Cause = "Too few disks keep up with the [commit log](../run/recovery.md#what-can-be-lost), so requests no longer wait for it. "
            + "Or that has happened three times in the last minute.",
        Remedy = "Fix the disks or S3's database, as the log says. This ends when the disks have caught up.",
        Reporter = "a single server with three disks",

        // A disk that wakes up should raise no alarm.
        Grace = TimeSpan.FromSeconds(5),
    };

    public static readonly ProblemKind RecoveryCopyFailing = new("recovery_copy_failing", Risk.Unknown)
    {
        Title = new("{subject} has the problem recovery_copy_failing", "{subject} had the problem recovery_copy_failing"),
        Summary = "The recovery copy on a disk cannot be kept up to date.",
        Cause = "A working disk cannot keep its recovery copy up to date.",
        Remedy = "Free some space on the disk that the log names, or correct its permissions.",
        Reporter = "with three disks, or a cluster's node",
        After = "5 min",
    };

    public static readonly ProblemKind RecoveryKeysFailing = new("recovery_keys_failing", Risk.Unknown)
    {
        Title = new("{subject} has the problem recovery_keys_failing", "{subject} had the problem recovery_keys_failing"),
        Summary = "The keys on the disks cannot be kept up to date.",
        Cause = "A share of the keys cannot be written or erased, or fewer than two disks have one.",
        Remedy = "Take a backup, because the keys may exist only in the data folder. Then repair or replace the disks.",
        Reporter = "with `--disks`",
        After = "5 min",
    };
}

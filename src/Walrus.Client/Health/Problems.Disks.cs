namespace Walrus.Client.Health;

// The problems of disks.
internal static partial class Problems
{
    public static readonly ProblemKind DiskFailed = new("disk_failed", Risk.WeakensProtection)
    {
        Title = new("{disk} has failed", "{disk} failed"),
        Cause = "A disk could not be opened or read, or its files have vanished.",
        Remedy = "Replace the disk, as `walrus status` says, and keep the others in service until it is rebuilt. That needs no restart. "
            + "Do not wipe the old disk before then, because with too few others it has the only copy.",
        Manual = "run/disks.md#replace-a-failed-disk",
        Reporter = "with `--disks`",
        BlocksReadiness = true,
        Hinders = NodeDuties.Uploads | NodeDuties.Reads,
        IsDiskState = true,
        SuggestsWrongDisks = true,
    };

    public static readonly ProblemKind DiskMissing = new("disk_missing", Risk.WeakensProtection)
    {
        Title = new("{disk} is missing", "{disk} went missing"),
        Cause = "A disk was not there at the start.",
        Remedy = "Mount the disk and restart, or replace it as `walrus status` says.",
        Manual = "run/disks.md#replace-a-failed-disk",
        Reporter = "with `--disks`",
        BlocksReadiness = true,
        IsDiskState = true,
        SuggestsWrongDisks = true,
    };

    public static readonly ProblemKind DiskHung = new("disk_hung", Risk.WeakensProtection)
    {
        Title = new("{disk} does not respond", "{disk} stopped responding"),
        Cause = "A disk has not answered a call. Its nodes take no uploads, and count as failed.",
        Remedy = "This ends when the disk answers. If it does not, stop the server, unplug the disk, and start again.",
        Reporter = "with `--disks`",
        After = "15 s",
        BlocksReadiness = true,
        Hinders = NodeDuties.Uploads | NodeDuties.Reads,
        IsDiskState = true,
    };

    public static readonly ProblemKind DiskReadOnly = new("disk_read_only", Risk.WeakensProtection)
    {
        Title = new("{disk} takes no writes", "{disk} stopped taking writes"),
        Cause = "Writes to a disk, or its syncs, fail. It still serves reads.",
        Remedy = "Repair, replace or empty the disk. It still serves reads, but gets no share of new data.",
        Manual = "run/disks.md#when-a-disk-fills-up-or-fails",
        Reporter = "with `--disks`",
        IsDiskState = true,
    };

    public static readonly ProblemKind DiskFull = new("disk_full", Risk.FailsRequests)
    {
        Title = new("A disk is full", "A disk was full"),
        Cause = "A disk has run out of space or inodes, and one of its nodes has no other with room. Or it has reached a quota.",
        Remedy = "Free some space on it, or add as many disks as the log says.",
        Manual = "run/disks.md#when-a-disk-fills-up-or-fails",
        Reporter = "with `--disks`",
    };

    public static readonly ProblemKind DisksReplaced = new("disks_replaced", Risk.WeakensProtection)
    {
        Title = new(
            "The nodes have not healed since their disks were replaced",
            "The nodes had not healed since their disks were replaced"),
        Cause = "The nodes have not healed since a start with `--disks-were-replaced`, so S3 "
            + "[moves no objects](../internals/s3.md#maintenance).",
        Remedy = "Wait until they have healed, or list the earlier disks too. "
            + "To confirm that those are lost, delete `disks-replaced` in the data folder.",
        Reporter = "node",
        SuggestsWrongDisks = true,
    };

    public static readonly ProblemKind DataDiskFull = new("data_disk_full", Risk.FailsRequests)
    {
        Title = new("The disk of the data folder is full", "The disk of the data folder was full"),
        Cause = "The disk of the data folder, the journal or the spool has run out of space, inodes or quota. The reason says which.",
        Remedy = "Free some space or inodes on it, or raise the quota. The log says which is lacking.",
    };

    public static readonly ProblemKind DataDiskStaysFull = new("data_disk_stays_full", Risk.FailsRequests)
    {
        Title = new(
            "The disk of the data folder is too full even to delete objects",
            "The disk of the data folder was too full even to delete objects"),
        Cause = "The disk of the data folder or the journal is full, and the [emergency space](limits.md#file-systems) has made no room. "
            + "Deleting objects may fail.",
        Remedy = "Remove other files from that disk until `df` shows available space.",
    };

    public static readonly ProblemKind SpoolFull = new("spool_full", Risk.FailsRequests)
    {
        Title = new("The disk for uploads is full", "The disk for uploads was full"),
        Cause = "The disk for uploads is full.",
        Remedy = "Free some space on the disk that the log names.",
        Reporter = "gateway",
    };
}

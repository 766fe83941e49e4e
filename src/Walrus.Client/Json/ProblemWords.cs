namespace Walrus.Client.Json;

/// <summary>User-facing descriptions of problems caused by a failed or full disk. They contain no host names or paths.</summary>
internal static class ProblemWords
{
    /// <summary>Returns a problem's description, given its name in <c>/health</c>. Returns null if there is no description.</summary>
    public static string? Find(string name, string? node = null) => name switch
    {
        "disk_failed" => "A disk has failed.",
        "disk_missing" => "A disk is missing.",
        "disk_hung" => "A disk does not respond.",
        "disk_read_only" => "A disk takes no writes.",
        "disk_full" => "A disk is full.",
        "data_disk_full" => "The disk of the data folder is full.",
        "data_disk_stays_full" => "Even deleting may fail until other files are removed from the full disk.",
        "node_disk" => $"{node ?? "A node"} takes no uploads.",
        "node_rebuilding" => $"{node ?? "A node"} has lost data, and has not rebuilt it yet.",
        "node_read_errors" => $"{node ?? "A node"} has a disk with many read errors. Replace that disk.",
        "node_repairs" => $"{node ?? "A node"} has lacked parts of blobs for an hour.",
        "node_unproven" => $"{node ?? "A node"} has not proven all its shards in its last storage challenge.",
        "node_idle" => $"{node ?? "A node"} is absent, or has no shards.",
        "nodes_impaired" => "Some nodes respond, but count as failed.",
        "compact_at_risk" => "Compact or balanced blobs may not survive another failure.",
        "s3_compact_fallback" => "Compact or balanced buckets get full blobs for now.",
        "recovery_behind" => "No disk has a current recovery copy.",
        "recovery_window" => "The latest changes would be lost with the data folder.",
        "recovery_copy_failing" => "The recovery copy on a disk cannot be kept up to date.",
        "recovery_keys_failing" => "The keys on the disks cannot be kept up to date.",
        "running_out" => "The outlook has a warning.",
        _ => null,
    };

    /// <summary>Returns the disk state that causes a problem, such as "failed" for <c>disk_failed</c>, or null if there is none.</summary>
    public static string? FindDiskState(string name) => name switch
    {
        "disk_failed" => DiskBody.Failed,
        "disk_missing" => DiskBody.Missing,
        "disk_hung" => DiskBody.Hung,
        "disk_read_only" => DiskBody.ReadOnly,
        _ => null,
    };
}

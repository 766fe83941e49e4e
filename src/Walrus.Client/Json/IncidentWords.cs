namespace Walrus.Client.Json;

/// <summary>The titles of incidents. They contain no host names or paths.</summary>
internal static class IncidentWords
{
    /// <summary>Returns a title such as "node-3 was down". It is in the present tense while the incident lasts.</summary>
    public static string Describe(IncidentBody incident)
    {
        (string isOrWas, string hasOrHad) = incident.IsOngoing() ? ("is", "has") : ("was", "had");
        string subject = incident.Subject ?? "A node";
        return incident.Problem switch
        {
            _ when incident.Nodes is not null => DescribeDisk(incident),
            IncidentBody.Stopped => "The server was restarted",
            IncidentBody.Crashed => "The server crashed or lost power, and was started again",
            IncidentBody.Restored => "The server was restored from a backup or from its disks",
            IncidentBody.Unproven => $"{subject} failed its storage proof",
            "node_stopped" => $"{subject} {isOrWas} stopped",
            "nodes_down" => $"{subject} {isOrWas} down",
            "nodes_impaired" => $"{subject} {isOrWas} unable to vote or store",
            "node_disk" => $"{subject} {isOrWas} refusing uploads",
            "node_rebuilding" => incident.IsOngoing() ? $"{subject} has lost data" : $"{subject} lost data, and rebuilt it",
            "node_idle" => $"{subject} {isOrWas} absent, or without shards",
            "node_repairs" => $"{subject} {isOrWas} lacking parts of blobs",
            "node_read_errors" => $"{subject} {hasOrHad} many read errors",
            "node_stalled" => $"{subject} {isOrWas} not following the ledger",
            _ => DescribeProcess(incident.Problem, isOrWas, hasOrHad)
                ?? $"{incident.Subject ?? "The server"} {hasOrHad} the problem {incident.Problem}",
        };
    }

    /// <summary>Returns a sentence such as "disk-2 failed at 22:04, and was rebuilt at 22:13."</summary>
    public static string Tell(IncidentBody incident, Func<ulong, string> formatTime)
    {
        (string start, string? end) = (formatTime(incident.StartMs), incident.EndMs is { } endMs ? formatTime(endMs) : null);
        return incident.Nodes is not null ? $"{DescribeDisk(incident, $" at {start}", $" at {end}")}."
            : end is null ? $"{Describe(incident)} since {start}."
            : $"{Describe(incident)} from {start} to {end}.";
    }

    private static string DescribeDisk(IncidentBody incident, string start = "", string end = "")
    {
        string trouble = incident.Problem switch
        {
            "disk_failed" => "failed",
            "disk_missing" => "went missing",
            "disk_hung" => "stopped responding",
            "disk_read_only" => "stopped taking writes",
            _ => "lost its data",
        };
        bool isRebuilt = incident.RebuildMs is not null || incident.Problem == "disk_failed";
        return incident switch
        {
            { EndMs: null, RebuildMs: null } => $"{incident.Subject} {trouble}{start}",
            { EndMs: null } => $"{incident.Subject} {trouble}{start}, and is being rebuilt",
            _ => $"{incident.Subject} {trouble}{start}, and {(isRebuilt ? "was rebuilt" : "returned to service")}{end}",
        };
    }

    private static string? DescribeProcess(string problem, string isOrWas, string hasOrHad) => problem switch
    {
        "disk_full" => $"A disk {isOrWas} full",
        "data_disk_full" or "data_disk_stays_full" or "ledger_disk_full" => $"The disk of the data folder {isOrWas} full",
        "spool_full" => $"The disk for uploads {isOrWas} full",
        "s3_network_full" or "s3_disks_full" => $"The server {isOrWas} full",
        "capacity_low" => $"The network's capacity {isOrWas} nearly sold out",
        "running_out" => $"The outlook {hasOrHad} a warning",
        "no_quorum" => $"The server {hasOrHad} too few nodes to store",
        "cut_off" => $"The server {hasOrHad} too few nodes to read",
        "blobs_unreadable" => $"The network {hasOrHad} unreadable blobs",
        "compact_at_risk" => $"The redundancy of compact or balanced blobs {isOrWas} used up",
        "s3_compact_fallback" => $"S3 {isOrWas} storing full blobs in compact or balanced buckets",
        "s3_database_down" => $"S3's database {isOrWas} unavailable",
        "s3_database_outdated" => $"S3's database {isOrWas} empty or outdated",
        "s3_names_loading" => $"S3 {isOrWas} loading its names from the disks",
        "s3_maintenance_failing" => $"S3's maintenance {isOrWas} failing",
        "challenge_missed" => "A storage challenge was missed",
        "ledger_stalled" => $"The ledger {isOrWas} stalled",
        "ledger_behind" or "catching_up" => $"The server {isOrWas} behind the ledger",
        "peer_unreachable" => $"Part of the cluster {isOrWas} unreachable",
        "epoch_overdue" or "shards_overdue" => $"The epoch {isOrWas} overdue",
        "clock_wrong" => $"The clock {isOrWas} wrong",
        "drained" => $"The gateway {isOrWas} drained",
        "job_failing" => $"A background job {isOrWas} failing",
        _ => null,
    };
}

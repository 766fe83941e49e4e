namespace Walrus.Runtime.Operations.History;

/// <summary>Where a process keeps its history. Without files, it is kept in memory.</summary>
internal sealed record HistoryFolder(string? IncidentFile = null, string? EpochFile = null)
{
    /// <summary>The file that says which incidents have been sent to <c>--notify-url</c>.</summary>
    public string? NoticeFile { get; init; }

    /// <summary>The time of the last restore of the ledger, or null if there has been none.</summary>
    public DateTimeOffset? LastRestore { get; init; }
}

namespace Walrus.Grains.History;

/// <summary>Where a process keeps its history.</summary>
/// <param name="Path">The data folder, or null to keep the history in memory.</param>
/// <param name="LastRestore">The time of the last restore of the ledger, or null if there has been none.</param>
internal sealed record HistoryFolder(string? Path = null, DateTimeOffset? LastRestore = null)
{
    public string? IncidentFile => Find("incidents.json");

    public string? EpochFile => Find("epochs.index");

    private string? Find(string name) => Path is null ? null : System.IO.Path.Combine(Path, name);
}

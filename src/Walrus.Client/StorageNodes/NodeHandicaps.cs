namespace Walrus.Client.StorageNodes;

/// <summary>The problems that keep a node from its work although it answers. They have the same names as in <c>/health</c>.</summary>
internal static class NodeHandicaps
{
    public const string CatchingUp = "catching_up", Stalled = "ledger_stalled", NotVoting = "not_voting";
    public const string Disk = "node_disk", DiskHung = "disk_hung", DiskFailed = "disk_failed", ForeignData = "node_foreign_data";

    public static bool StopsVotes(string name) => name is CatchingUp or Stalled or NotVoting;

    public static bool StopsUploads(string name) => name is CatchingUp or Stalled or Disk or DiskHung or DiskFailed or ForeignData;

    public static bool StopsReads(string name) => name is DiskHung or DiskFailed or ForeignData;

    /// <summary>Drops the names that this release does not know. They come from other operators, and end up in logs.</summary>
    public static string[] Known(string[]? names) =>
        names is null ? [] : [.. names.Where(static name => StopsVotes(name) || StopsUploads(name)).Distinct()];
}

namespace Walrus.Client.StorageNodes;

/// <summary>The problems that prevent a responsive node from working. The names are the same as in <c>/health</c>.</summary>
internal static class NodeHandicaps
{
    public const string CatchingUp = "catching_up", Stalled = "ledger_stalled", NotVoting = "not_voting";
    public const string Disk = "node_disk", DiskHung = "disk_hung", DiskFailed = "disk_failed", ForeignData = "node_foreign_data";

    public static bool StopsVotes(string name) => name is CatchingUp or Stalled or NotVoting;

    public static bool StopsUploads(string name) => name is CatchingUp or Stalled or Disk or DiskHung or DiskFailed or ForeignData;

    public static bool StopsReads(string name) => name is DiskHung or DiskFailed or ForeignData;

    /// <summary>
    /// Describes a node's problems in a few words. If its disk has failed, the other problems are omitted as mere consequences.
    /// </summary>
    public static string Describe(string[] names) => names.Contains(DiskFailed)
        ? "disk failed"
        : string.Join(", ", names.Select(static name => name switch
        {
            Disk => "takes no uploads",
            ForeignData => "has another ledger's data",
            _ => name.Replace('_', ' '),
        }));

    /// <summary>
    /// Removes names that this release does not recognize, because they come from other operators and are written to logs.
    /// </summary>
    public static string[] Known(string[]? names) =>
        names is null ? [] : [.. names.Where(static name => StopsVotes(name) || StopsUploads(name)).Distinct()];
}

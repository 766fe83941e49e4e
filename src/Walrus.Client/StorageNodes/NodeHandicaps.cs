using Walrus.Client.Health;

namespace Walrus.Client.StorageNodes;

/// <summary>The problems that prevent a responsive node from working. The names are the same as in <c>/health</c>.</summary>
internal static class NodeHandicaps
{
    public static bool StopsVotes(string name) => Problems.Get(name).Hinders.HasFlag(NodeDuties.Votes);

    public static bool StopsUploads(string name) => Problems.Get(name).Hinders.HasFlag(NodeDuties.Uploads);

    public static bool StopsReads(string name) => Problems.Get(name).Hinders.HasFlag(NodeDuties.Reads);

    /// <summary>
    /// Describes a node's problems in a few words. If its disk has failed, the other problems are omitted as mere consequences.
    /// </summary>
    public static string Describe(string[] names) => names.Contains(Problems.DiskFailed.Name)
        ? "disk failed"
        : string.Join(", ", names.Select(static name => Problems.Get(name).Label ?? name.Replace('_', ' ')));

    /// <summary>
    /// Removes names that this release does not recognize, because they come from other operators and are written to logs.
    /// </summary>
    public static string[] Known(string?[]? names) =>
        [.. (names ?? []).OfType<string>().Where(static name => Problems.Get(name).Hinders != NodeDuties.None).Distinct()];
}

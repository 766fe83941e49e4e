using Walrus.Client.Health;

namespace Walrus.Client.Json;

/// <summary>User-facing descriptions of problems. They contain no host names or paths.</summary>
internal static class ProblemWords
{
    /// <summary>Returns a problem's description, given its name in <c>/health</c>. Returns null if there is no description.</summary>
    public static string? Find(string name, string? node = null) => Problems.Get(name) is { Risk: not Risk.LosesData } kind
        ? kind.Summary?.Replace("{node}", node ?? "A node", StringComparison.Ordinal)
        : null;
}

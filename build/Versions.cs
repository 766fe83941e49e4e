using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;

namespace Walrus.Pack;

/// <summary>The version, which Directory.Build.props sets for every project, including this one.</summary>
internal static class Versions
{
    /// <summary>Files that are used without a build, and so repeat the version. Each pattern finds a copy.</summary>
    private static readonly (string File, string Pattern)[] Copies =
    [
        ("CHANGELOG.md", @"\A# Changelog\s+## (\S+)"),
        ("aspire-manifest.json", @"""walrus-server:([^""]+)"""),
        ("deploy/helm/walrus/Chart.yaml", @"(?m)^(?:version|appVersion): (\S+)"),
        ("deploy/kubernetes/kustomization.yaml", @"newTag: (\S+)"),
    ];

    public static string Release { get; } =
        typeof(Versions).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    /// <summary>NuGet caches a version forever, so each commit gets its own, and so does each run with uncommitted changes.</summary>
    public static string Development(Checkout checkout)
    {
        string now = DateTime.UtcNow.ToString("yyyyMMddHHmmss", CultureInfo.InvariantCulture);
        if (!checkout.IsClone)
            return $"{Release}-dev.0.t{now}";
        string commit = $"{Release}-dev.{checkout.Git("rev-list", "--count", "HEAD")}.g{checkout.Git("rev-parse", "--short", "HEAD")}";
        return checkout.HasUncommittedChanges ? $"{commit}.t{now}" : commit;
    }

    public static void CheckRelease(Checkout checkout)
    {
        if (FindStaleCopies(checkout).ToArray() is [_, ..] stale)
            throw new PackException($"Directory.Build.props has version {Release}. Update these to match: {string.Join(", ", stale)}.");
        if (!checkout.IsClone)
            throw new PackException("A release needs a git clone: its packages are validated against an earlier commit.");
        if (checkout.HasUncommittedChanges)
            Console.Error.WriteLine("Warning: this release includes uncommitted changes. Do not publish it.");
    }

    public static IEnumerable<string> FindStaleCopies(Checkout checkout) =>
        from copy in Copies
        let matches = Regex.Matches(File.ReadAllText(checkout.PathOf(copy.File)), copy.Pattern)
        from version in matches.Select(match => match.Groups[1].Value).DefaultIfEmpty("no version").Distinct()
        where version != Release
        select $"{copy.File} ({version})";
}

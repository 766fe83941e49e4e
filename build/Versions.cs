using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;

namespace Walrus.Pack;

/// <summary>Provides the product version, which Directory.Build.props sets for every project, including this one.</summary>
internal static class Versions
{
    /// <summary>The files that repeat the version because they are used without a build, each with a pattern that finds it.</summary>
    private static readonly (string File, string Pattern)[] Copies =
    [
        ("CHANGELOG.md", @"(?s)\A# Changelog\s+(?:## Unreleased\s.*?\n)?## (\S+)"),
        ("aspire-manifest.json", @"""walrus-server:([^""]+)"""),
        ("deploy/helm/walrus/Chart.yaml", @"(?m)^(?:version|appVersion): (\S+)"),
        ("deploy/compose.yaml", @"image: walrus-server:(\S+)"),
        ("deploy/kubernetes/kustomization.yaml", @"newTag: (\S+)"),
    ];

    public static string Release { get; } =
        typeof(Versions).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    /// <summary>
    /// Returns a unique version for each commit, and for each run with uncommitted changes, because NuGet caches a version forever.
    /// </summary>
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
        if (checkout.IsClone && checkout.HasUncommittedChanges)
            Console.Error.WriteLine("Warning: this release includes uncommitted changes. Do not publish it.");
    }

    public static IEnumerable<string> FindStaleCopies(Checkout checkout) =>
        from copy in Copies
        let matches = Regex.Matches(File.ReadAllText(checkout.PathOf(copy.File)), copy.Pattern)
        from version in matches.Select(match => match.Groups[1].Value).DefaultIfEmpty("no version").Distinct()
        where version != Release
        select $"{copy.File} ({version})";
}

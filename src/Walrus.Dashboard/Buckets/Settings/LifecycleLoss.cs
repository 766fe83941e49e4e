using System.Xml.Linq;
using Walrus.Dashboard.Buckets.Files;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets.Settings;

/// <summary>Says what a change of the lifecycle rules will delete.</summary>
internal static class LifecycleLoss
{
    /// <summary>Counts the files that match a new rule. The rule may filter only by prefix.</summary>
    public static async Task<string> OfAddingAsync(
        BucketClient bucket, XElement rule, DateTimeOffset now, CancellationToken cancellationToken)
    {
        int? days = Find("Days"), oldDays = Find("NoncurrentDays");
        string prefix = rule.Descendants("Prefix").Single().Value;
        FileCount count = await FileCount.OfAsync(
            bucket.ListAllAsync(prefix, hasVersions: oldDays is not null, cancellationToken), now.AddDays(-days ?? 0));
        string scope = prefix is "" ? "the whole bucket" : $"the names that start with {prefix}";
        string?[] sentences =
        [
            $"The rule covers {scope}, now and in future.",
            days is null ? null : $"It will delete {count.Describe(count.Files, "file")}, {DescribeAged(count)}.",
            days is null ? null : bucket.Versioning == "Enabled" ? "They stay as old versions." : "That cannot be undone.",
            oldDays is null ? null : $"It will destroy {count.Describe(count.OldVersions, "old version")}, which cannot be undone.",
            Find("DaysAfterInitiation") is null ? null : "It will destroy the parts of unfinished uploads.",
        ];
        return string.Join(' ', sentences.OfType<string>());

        int? Find(string field) => (int?)rule.Descendants(field).FirstOrDefault();
    }

    /// <summary>A rule for old versions may keep them longer than undo does. Returns null if removing the rule deletes nothing.</summary>
    public static string? OfRemoving(XElement rule, bool hasUndo) =>
        hasUndo && rule.Element("NoncurrentVersionExpiration") is not null && rule.Element("Status")?.Value == "Enabled"
            ? "Old versions that only this rule keeps beyond the undo period will be destroyed. That cannot be undone."
            : null;

    private static string DescribeAged(FileCount count) =>
        count.Aged == 0 ? "each when it reaches that age" : $"of which {Words.Count(count.Aged, "is", "are")} old enough already";
}

using System.Globalization;
using System.Text.Json.Serialization;
using Walrus.Client.Text;
using Walrus.S3.Catalog;

namespace Walrus.Hosting.Backups;

/// <summary>What a restore will cost. It is shown before anything changes.</summary>
/// <param name="Source">What is restored, such as "the archive".</param>
/// <param name="Time">The moment to which the restore goes back.</param>
internal sealed record RestorePlan(string Source, DateTimeOffset Time, bool RestoresLedger, bool RestoresNames)
{
    private const int MaxListedKeys = 10;

    /// <summary>The existing data that is moved aside.</summary>
    public IReadOnlyList<string> Replaces { get; init; } = [];

    /// <summary>How the archive differs from S3's current names, or null if the two cannot be compared.</summary>
    public CatalogDifference? Difference { get; init; }

    /// <summary>Whether the source is the newest recovery copy, and was kept with a commit log.</summary>
    public bool HasCommitLog { get; init; }

    /// <summary>The time of the recovery copies on the disks, if they are newer than the archive.</summary>
    public DateTimeOffset? NewerOnDisks { get; init; }

    /// <summary>The number of packed files whose bytes the archive lacks.</summary>
    public long MissingFiles { get; init; }

    /// <summary>The size of the blobs that come from a backup's target, or null if the nodes' disks have them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? BytesToFetch { get; init; }

    /// <summary>The names of the environment variables that the server had at its last start.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <param name="fromDisks">The command that restores the recovery copies.</param>
    public IEnumerable<string> Describe(string fromDisks)
    {
        yield return $"The restore goes back to {Source} of {Format(Time)}.";
        foreach (string data in Replaces)
            yield return $"It moves aside {data}.";
        if (BytesToFetch is { } bytes)
            yield return $"It fetches {HumanText.Size(bytes)} of blobs, and encodes them for the nodes.";
        foreach (string line in RestoresLedger || RestoresNames ? DescribeObjects() : [])
            yield return line;
        if (MissingFiles > 0 && (RestoresLedger || RestoresNames))
            yield return $"Warning: The archive lacks {HumanText.Count(MissingFiles, "packed file")}. Any that have moved since are lost.";
        if (NewerOnDisks is { } newer)
            yield return $"The disks have the newer state of {Format(newer)}. If something broke, restore that instead: {fromDisks}";
        if (Variables.Count > 0)
            yield return $"The server had these variables, which are not restored: {string.Join(", ", Variables)}.";
    }

    private static string Format(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);

    private static string List(string[] keys) =>
        string.Join(", ", keys.Take(MaxListedKeys)) + (keys.Length > MaxListedKeys ? $" and {keys.Length - MaxListedKeys} more" : "");

    private IEnumerable<string> DescribeObjects()
    {
        if (HasCommitLog)
        {
            yield return "The copy has every change that S3 has acknowledged, unless the disks fell behind or too many have failed.";
            yield break;
        }

        if (Difference is null && BytesToFetch is not null)
        {
            yield return "Every change since then is lost. Objects and access keys that were deleted since are back.";
            yield break;
        }

        if (Difference is not { } difference)
        {
            yield return "It cannot tell which objects and access keys have changed since then, because it has no names to compare. "
                + "Newer objects are lost. Objects that were deleted since may be listed without their bytes.";
            yield break;
        }

        string newer = HumanText.Count(difference.NewerObjects, "newer object");
        if (difference.NewerObjects == 0)
            yield return "No object is newer.";
        else
            yield return RestoresNames ? $"Warning: It drops {newer}." : $"Warning: It keeps the names of {newer}, but may lose the bytes.";
        if (difference.NewerLocked > 0)
            yield return $"Warning: {HumanText.Count(difference.NewerLocked, "of them is", "of them are")} locked. {DescribeLocks()}";
        if (!RestoresNames)
            yield break;

        if (difference.DeletedObjects > 0)
            yield return $"It lists {HumanText.Count(difference.DeletedObjects, "deleted object")} again{DescribeBytes()}.";
        if (difference.DeletedKeys is [_, ..] revived)
            yield return $"Warning: These deleted access keys will work again: {List(revived)}.";
        if (difference.ChangedKeys is [_, ..] changed)
            yield return $"Warning: These access keys get their former rights and secrets back: {List(changed)}.";
        if (difference.NewerKeys is [_, ..] dropped)
            yield return $"These newer access keys will stop working: {List(dropped)}.";
    }

    private string DescribeBytes() => BytesToFetch is null ? ", whose bytes may be gone" : "";

    private string DescribeLocks() => RestoresLedger
        ? "The older ledger does not know these locks, so the nodes will delete the bytes."
        : "Afterwards, 'walrus s3 restore --locked' brings back those in compliance mode.";
}

using System.Text.Json.Serialization;
using Walrus.Client.Text;

namespace Walrus.Client.S3;

/// <summary>Parses the time for which a bucket keeps its old versions. Zero means that undo is off.</summary>
internal static class UndoPeriod
{
    /// <summary>The header that sets the period of a new bucket.</summary>
    public const string Header = "x-walrus-undo";

    public const string Off = "off", Expected = "a duration from 1s to 10y, such as 7d or 1mo, or off";

    public static readonly TimeSpan Max = TimeSpan.FromDays(3652.5);

    public static bool IsValid(TimeSpan period) => period >= TimeSpan.FromSeconds(1) && period <= Max;

    public static TimeSpan? TryParse(string? text) => text switch
    {
        null => null,
        Off => TimeSpan.Zero,

        // Other tools read "1M" as a month. One minute would remove nearly all old versions.
        [.., 'M'] => null,
        _ => Quantity.TryParseDuration(text, out TimeSpan period) && IsValid(period) ? period : null,
    };

    public static string Format(TimeSpan period) => period == TimeSpan.Zero ? Off : $"{(long)period.TotalSeconds}s";
}

/// <summary>The undo setting of a bucket.</summary>
/// <param name="Seconds">The period.</param>
/// <param name="Reach">The earliest time to which the bucket can be rewound.</param>
/// <param name="RefusesDeletions">Whether the caller's S3 requests cannot delete versions early.</param>
internal sealed record S3UndoBody(long Seconds, DateTimeOffset Reach, bool RefusesDeletions = false)
{
    /// <summary>Formats the reach. It is rounded up to the minute, so that a rewind to the time shown is not refused.</summary>
    public string DescribeReach() => HumanText.Time(Reach.AddTicks(TimeSpan.TicksPerMinute - 1));
}

/// <summary>The response to <c>GET /_walrus/undo/BUCKET</c>: the old versions and markers that a period would let go at once.</summary>
internal sealed record S3OutlivedBody(long OldVersions);

/// <summary>A key that a rewind changes. <c>Change</c> is one of this type's constants.</summary>
internal sealed record S3RewoundKey(string Key, string Change)
{
    public const string BringBack = "bring back", Replace = "replace", Hide = "hide";
}

/// <summary>The body of <c>POST /_walrus/rewinds/BUCKET</c>. The moment is either a time, or an age on the server's clock.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record S3RewindOrder(string Prefix = "", DateTimeOffset? To = null, TimeSpan? Ago = null);

/// <summary>
/// The state of a rewind. The server keeps none, so the client sends this back to <c>POST /_walrus/rewinds/BUCKET/count</c> or
/// <c>apply</c> until <c>IsComplete</c>, and any gateway can take the next step.
/// </summary>
/// <param name="BucketId">Tells the bucket from a later one with the same name.</param>
/// <param name="To">The moment whose objects come back.</param>
/// <param name="Began">The time at which the rewind was planned. A rewind to this time undoes it.</param>
/// <param name="LastId">The catalog's last row id at that time. Keys with a later version are skipped.</param>
/// <param name="HasUndo">Whether the bucket's versions are known to reach back to the moment.</param>
/// <param name="Lock">The bucket's default retention in words, or null if the new versions get no lock.</param>
internal sealed record S3RewindBody(
    long BucketId, string Prefix, DateTimeOffset To, DateTimeOffset Began, long LastId, bool HasUndo, string? Lock = null)
{
    /// <summary>The second in which the root key last deleted a version of the bucket early, unless that was before the moment.</summary>
    public DateTimeOffset? DeletedEarly { get; init; }

    /// <summary>The number of counted keys' versions and markers that a listing shows with the same second as the moment.</summary>
    public long InSameSecond { get; init; }

    /// <summary>The keys that the last step of a count has found, if it was asked to list them.</summary>
    public S3RewoundKey[]? Listed { get; init; }

    /// <summary>The last key that was visited, or null before the first step.</summary>
    public string? After { get; init; }

    public bool IsComplete { get; init; }

    /// <summary>The number of visited keys, including those that need no change.</summary>
    public long Keys { get; init; }

    public long BroughtBack { get; init; }

    public long Replaced { get; init; }

    public long Hidden { get; init; }

    /// <summary>The number of keys that were written after the rewind began.</summary>
    public long Skipped { get; init; }

    /// <summary>An estimate of the bytes that the changes add to the next snapshot.</summary>
    public long RowBytes { get; init; }

    [JsonIgnore]
    public long Changes => BroughtBack + Replaced + Hidden;

    /// <summary>Returns this rewind before its first key.</summary>
    public S3RewindBody Restart() =>
        this with { After = null, IsComplete = false, Keys = 0, BroughtBack = 0, Replaced = 0, Hidden = 0, Skipped = 0, RowBytes = 0 };
}

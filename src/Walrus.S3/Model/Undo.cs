using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Time;

namespace Walrus.S3.Model;

/// <summary>A bucket's promise to keep every version for a period after it was superseded.</summary>
/// <param name="Since">The time from which the bucket's history is complete.</param>
internal sealed record UndoSetting(TimeSpan Period, DateTimeOffset Since)
{
    /// <summary>The earliest time at which undo may have been set, if the clock was in doubt then.</summary>
    public DateTimeOffset? EarliestSince { get; init; }

    /// <summary>Returns <see cref="Since"/>, unless that is in the future because the clock was ahead.</summary>
    public DateTimeOffset FindStart(DateTimeOffset now) => Since - now > Calendar.MaxLeap ? EarliestSince ?? Since : Since;

    /// <summary>The earliest time whose versions all still exist.</summary>
    public DateTimeOffset ReachAt(Calendar calendar) => new[] { calendar.Trusted - Period, FindStart(calendar.GetUtcNow()) }.Max();
}

/// <summary>
/// A rewind that is under way. No version expires meanwhile, so that its moment stays within reach. It is left behind by a rewind that was
/// interrupted, and then ends at <c>Until</c>.
/// </summary>
internal sealed record RewindLease(DateTimeOffset To, DateTimeOffset Until);

/// <summary>The rules of a bucket's undo setting. See docs/run/undo.md.</summary>
internal static class UndoRules
{
    public static TimeSpan ParsePeriod(string name, string? text) =>
        UndoPeriod.TryParse(text) ?? throw S3Exception.InvalidValue(name, text, UndoPeriod.Expected);

    public static TimeSpan GetUndoPeriod(this BucketSettings settings) => settings.Undo?.Period ?? TimeSpan.Zero;

    /// <summary>Sets the period, or turns undo off if it is zero. A longer period cannot reach versions that are already gone.</summary>
    public static BucketSettings WithUndo(this BucketSettings settings, TimeSpan period, Calendar calendar)
    {
        if (period == settings.GetUndoPeriod())
            return settings;
        if (period == TimeSpan.Zero)
            return settings with { Undo = null, Rewind = null };

        DateTimeOffset now = DateTimeOffset.FromUnixTimeMilliseconds(calendar.GetUtcNow().ToUnixTimeMilliseconds());
        DateTimeOffset earliest = calendar.Earliest;
        UndoSetting undo = settings.Undo switch
        {
            null => new UndoSetting(period, now) { EarliestSince = now - earliest > Calendar.MaxLeap ? earliest : null },
            var old when period > old.Period => old with { Period = period, Since = old.ReachAt(calendar) },
            var old => old with { Period = period },
        };
        return settings with { Undo = undo, Versioning = Versioning.Enabled, Rewind = null };
    }

    public static bool IsRewinding(this BucketSettings settings, DateTimeOffset now) => settings.Rewind?.Until > now;

    /// <summary>Returns the earliest time to which the bucket can be rewound, or null if it has no undo.</summary>
    public static DateTimeOffset? FindReach(this BucketSettings settings, Calendar calendar)
    {
        DateTimeOffset? reach = settings.Undo?.ReachAt(calendar);
        return settings.IsRewinding(calendar.Trusted) && settings.Rewind!.To < reach ? settings.Rewind.To : reach;
    }

    /// <summary>
    /// Whether a version or a delete marker has been kept for the whole period. Versions that are older than the setting get a whole
    /// period too, so that turning undo on removes nothing at once.
    /// </summary>
    public static bool HasOutlivedUndo(this BucketSettings settings, ObjectSummary version, DateTimeOffset now)
    {
        DateTimeOffset? ended = version.Superseded ?? (version.IsMarker ? version.Modified : null);
        return settings.Undo is { } undo && !settings.IsRewinding(now) && ended <= now - undo.Period && undo.Since <= now - undo.Period;
    }

    /// <summary>Tells a user whose upload does not fit how to free the space of old versions. Null if the bucket has no undo.</summary>
    public static string? AdviseOnUndo(this Bucket bucket) => bucket.Settings.Undo is null
        ? null
        : $"Deleted and overwritten objects of '{bucket.Name}' keep their space for {DescribePeriod(bucket)}. The root key frees it with "
        + $"'walrus s3 delete-version', or with a shorter period: 'walrus s3 bucket set {bucket.Name} --undo DURATION'."
        + (bucket.Settings.Lifecycle?.Any(static rule => rule is { IsEnabled: true, NoncurrentDays: not null }) == true
            ? " A lifecycle rule may keep them longer."
            : "");

    private static string DescribePeriod(Bucket bucket) => HumanText.Duration(bucket.Settings.GetUndoPeriod());
}

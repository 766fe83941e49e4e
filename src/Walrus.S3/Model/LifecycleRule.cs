namespace Walrus.S3.Model;

/// <summary>
/// The objects that a rule applies to. <c>IsBarePrefix</c> records that the older syntax was used, because clients expect it in responses.
/// </summary>
internal sealed record LifecycleFilter(string? Prefix, Tag[] Tags, long? LargerThan, long? SmallerThan, bool IsBarePrefix)
{
    public bool MatchesKey(string key) => key.StartsWith(Prefix ?? "", StringComparison.Ordinal);

    public bool Matches(ObjectSummary version) =>
        MatchesKey(version.Key) && version.Size > (LargerThan ?? -1) && version.Size < (SmallerThan ?? long.MaxValue)
        && Tags.All((version.Attributes.Tags ?? []).Contains);
}

/// <summary>A rule that deletes objects, old versions, delete markers or abandoned uploads when they reach an age.</summary>
internal sealed record LifecycleRule(string Id, bool IsEnabled, LifecycleFilter Filter)
{
    public int? Days { get; init; }

    public DateTimeOffset? Date { get; init; }

    public bool? RemovesDeleteMarkers { get; init; }

    public int? NoncurrentDays { get; init; }

    /// <summary>The number of old versions to keep, regardless of their age.</summary>
    public int? NewerNoncurrentVersions { get; init; }

    public int? UploadDays { get; init; }
}

/// <summary>Applies a bucket's lifecycle rules. As on Amazon S3, expiry times are rounded up to the next midnight UTC.</summary>
internal sealed class Lifecycle(BucketSettings settings, TimeSpan day)
{
    private readonly LifecycleRule[] _rules = [.. (settings.Lifecycle ?? []).Where(static rule => rule.IsEnabled)];

    public bool HasRules => _rules.Length > 0;

    /// <summary>Finds the earliest time at which a rule deletes this object while it is the current version.</summary>
    public (DateTimeOffset Time, string Rule)? FindExpiry(ObjectSummary current)
    {
        IEnumerable<(DateTimeOffset Time, string Rule)?> expiries =
            from rule in _rules
            let time = rule.Date ?? After(current.Modified, rule.Days)
            where time is not null && rule.Filter.Matches(current)
            orderby time
            select ((DateTimeOffset, string)?)(time.Value, rule.Id);
        return expiries.FirstOrDefault();
    }

    /// <summary>
    /// Whether a rule deletes this version. A current delete marker is deleted only if it is also the key's only version. Undo only
    /// ever keeps more: it delays the rules for old versions, and removes the old versions and markers that no such rule matches.
    /// </summary>
    /// <param name="newerNoncurrent">The number of versions between this version and the latest.</param>
    /// <param name="now">The calendar's time.</param>
    public bool IsDue(ObjectSummary version, long newerNoncurrent, DateTimeOffset now) => version switch
    {
        _ when settings.IsRewinding(now) => false,
        { Superseded: not null } when settings.Undo is not null =>
            settings.HasOutlivedUndo(version, now) && !IsKeptByRules(version, newerNoncurrent, now),
        { Superseded: not null } => HasExpired(version, newerNoncurrent, now),
        { IsMarker: true } when settings.Undo is not null => settings.HasOutlivedUndo(version, now),
        { IsMarker: true } => _rules.Any(rule =>
            (rule.RemovesDeleteMarkers == true || After(version.Modified, rule.Days) <= now) && rule.Filter.Matches(version)),
        _ => FindExpiry(version)?.Time <= now,
    };

    public bool IsDue(MultipartUpload upload, DateTimeOffset now) =>
        _rules.Any(rule => After(upload.Created, rule.UploadDays) <= now && rule.Filter.MatchesKey(upload.Key));

    private bool IsKeptByRules(ObjectSummary old, long newerNoncurrent, DateTimeOffset now) =>
        FindRulesForOld(old).Any() && !HasExpired(old, newerNoncurrent, now);

    private bool HasExpired(ObjectSummary old, long newerNoncurrent, DateTimeOffset now) => FindRulesForOld(old).Any(rule =>
        After(old.Superseded!.Value, rule.NoncurrentDays) <= now && newerNoncurrent >= (rule.NewerNoncurrentVersions ?? 0));

    private IEnumerable<LifecycleRule> FindRulesForOld(ObjectSummary old) =>
        _rules.Where(rule => rule.NoncurrentDays is not null && rule.Filter.Matches(old));

    private DateTimeOffset? After(DateTimeOffset start, int? days)
    {
        if (days is null)
            return null;
        Int128 ticks = (start.UtcTicks / day.Ticks + (Int128)days.Value + 1) * day.Ticks;
        return new DateTimeOffset((long)Int128.Min(ticks, DateTimeOffset.MaxValue.UtcTicks), TimeSpan.Zero);
    }
}

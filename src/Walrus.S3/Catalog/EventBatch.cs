using System.Data.Common;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>
/// Collects the changes of one commit, and writes events for those that a rule or a listener wants. The events commit together with the
/// objects, so no acknowledged change lacks its event, and no write that was rolled back has one.
/// </summary>
/// <param name="now">The machine's time, for sequence numbers and subscriptions.</param>
/// <param name="date">The time that the events state.</param>
internal sealed class EventBatch(DateTimeOffset now, DateTimeOffset date, S3Settings settings)
{
    private const int MaxUserAgentLength = 256;

    private readonly List<Change> _changes = [];
    private readonly List<FeedScope> _scopes = [];
    private readonly Dictionary<(string Target, long Bucket), long> _queued = [];
    private long? _lastSequence;

    private readonly record struct Change(Bucket Bucket, string Name, ObjectSummary Version, bool IsNoncurrent, EventOrigin Origin)
    {
        /// <summary>The headers of a new object, or null for a deletion.</summary>
        public Dictionary<string, string>? Headers { get; init; }

        public StoredObject? Revealed { get; init; }
    }

    public int Count => _changes.Count;

    /// <summary>The webhooks for which <see cref="WriteAsync"/> has queued events.</summary>
    public IEnumerable<string> Targets => _queued.Keys.Select(static queue => queue.Target);

    private long MaxBacklog => settings.Notifications.MaxBacklog;

    public void AddCreation(Bucket bucket, string name, ObjectSummary created, Dictionary<string, string> headers, EventOrigin origin) =>
        _changes.Add(new Change(bucket, name, created, IsNoncurrent: false, origin) { Headers = headers });

    /// <summary>Adds an event that reports the permanent deletion of an object version or a delete marker.</summary>
    /// <param name="revealed">The older version that has become current, if any.</param>
    public void AddDeletion(Bucket bucket, ObjectSummary deleted, EventOrigin origin, StoredObject? revealed = null)
    {
        string name = origin == EventOrigin.Lifecycle ? EventNames.Expire : EventNames.Delete;
        bool isNoncurrent = deleted.IsMarker || deleted.Superseded is not null;
        _changes.Add(new Change(bucket, name, deleted, isNoncurrent, origin) { Revealed = revealed });
    }

    /// <summary>Adds the creation of a delete marker. <paramref name="before"/> is the key's state without that marker.</summary>
    public void AddMarker(KeyState before, ObjectSummary marker, EventOrigin origin)
    {
        string name = origin == EventOrigin.Lifecycle ? EventNames.MarkExpired : EventNames.MarkDeleted;
        _changes.Add(new Change(before.Bucket, name, marker, IsNoncurrent: before.Current is null, origin));
    }

    /// <summary>Forgets the changes of a write that was rolled back.</summary>
    public void Truncate(int count) => _changes.RemoveRange(count, _changes.Count - count);

    /// <summary>Reads the listeners with the commit's first round trip, so that <see cref="WriteAsync"/> needs none of its own.</summary>
    public void Prefetch(SqlSession db) => db.Prefetch(EventFeedTable.StateQuery, ReadState);

    public async Task WriteAsync(SqlSession db)
    {
        if (_changes.Count == 0)
            return;
        if (_lastSequence is null)
        {
            Prefetch(db);
            await db.FlushAsync();
        }

        // Sequence numbers follow the time in microseconds, so they keep growing after an older catalog has been restored.
        long first = Math.Max(_lastSequence!.Value + 1, now.ToUnixTimeMilliseconds() * 1000), next = first;
        foreach (Change change in _changes)
            next += Write(db, change, next) ? 1 : 0;
        foreach (((string target, long bucket), long count) in _queued)
            db.CountQueued(target, bucket, count, MaxBacklog);
        if (next > first)
            db.SaveLastSequence(next - 1);
    }

    private static Dictionary<string, string> SelectMetadata(Dictionary<string, string> headers)
    {
        Dictionary<string, string> metadata = new(headers);
        metadata.Remove("x-amz-website-redirect-location");
        metadata.TryAdd("content-type", "binary/octet-stream");
        return metadata;
    }

    private void ReadState(DbDataReader row)
    {
        _lastSequence = row.GetInt64(0);
        if (!row.IsDBNull(1) && row.GetTime(3) > now)
            _scopes.Add(new FeedScope(row.GetInt64(1), row.GetString(2)));
    }

    /// <summary>Writes a change's events, and returns whether it had any. A target gets one event even if several rules match.</summary>
    private bool Write(SqlSession db, Change change, long sequence)
    {
        long bucket = change.Bucket.Id;
        bool hasListeners = _scopes.Exists(scope => scope.Covers(change.Bucket));
        if (hasListeners)
            db.AppendToFeed(new StoredEvent(sequence, bucket, DescribeForListeners(change)));
        if (change.Bucket.Settings.Notifications is not { } rules)
            return hasListeners;

        NotificationRule[] chosen = [.. rules.Where(rule => Matches(rule, change)).DistinctBy(static rule => rule.Target)];
        foreach (NotificationRule rule in chosen)
        {
            db.QueueEvent(rule.Target, new StoredEvent(sequence, bucket, Describe(change) with { Rule = rule.Id }), MaxBacklog);
            _queued[(rule.Target, bucket)] = _queued.GetValueOrDefault((rule.Target, bucket)) + 1;
        }

        return hasListeners || chosen.Length > 0;
    }

    private bool Matches(NotificationRule rule, Change change)
    {
        bool matchesType = rule.Filter.MatchesType(change.Name)
            || (rule.Filter.MatchesType(EventNames.InMinio(change.Name)) && HasMinioFormat(rule.Target));
        return matchesType && rule.Filter.MatchesKeyInRule(change.Version.Key);
    }

    private bool HasMinioFormat(string target) =>
        settings.Webhooks.Any(webhook => webhook.Name == target && webhook.Format == WebhookFormat.Minio);

    private ObjectEvent DescribeForListeners(Change change)
    {
        ObjectAttributes attributes = change.Version.Attributes;
        return Describe(change) with
        {
            Access = change.Headers is null ? null : new() { Owner = attributes.Owner, Acl = attributes.Acl, Tags = attributes.Tags },
            Revealed = change.Revealed is { } older ? DescribeForListeners(AsCopy(older)) : null,
        };

        Change AsCopy(StoredObject older) =>
            new(change.Bucket, EventNames.Copy, older.Summary, IsNoncurrent: false, change.Origin) { Headers = older.Headers };
    }

    private ObjectEvent Describe(Change change)
    {
        (Bucket bucket, string name, ObjectSummary version, bool isNoncurrent, EventOrigin origin) = change;
        bool isCreation = change.Headers is not null;
        ObjectEvent described = new(name, date, bucket.Name, bucket.Owner, version.Key)
        {
            Size = isCreation ? version.Size : null,
            ETag = isCreation ? version.ETag.Trim('"') : null,
            Version = bucket.Settings.Versioning == Versioning.Off ? null : version.VersionName,
            IsNoncurrent = isNoncurrent,
            Metadata = change.Headers is { } headers ? SelectMetadata(headers) : null,
            User = origin.User,
            Address = (origin.Address is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : origin.Address)?.ToString(),
            UserAgent = origin.UserAgent is { Length: > MaxUserAgentLength } agent ? agent[..MaxUserAgentLength] : origin.UserAgent,
            RequestId = origin.RequestId,
        };

        // If an object is encrypted with a customer-provided key, reading its metadata requires that key. Therefore omit the metadata.
        return version.Attributes.CustomerKeyCheck is null ? described : described.WithoutMetadata();
    }
}

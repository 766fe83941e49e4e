using System.Data.Common;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>
/// Collects the changes of one commit, and writes events for those that a rule or a listener wants. The events commit together with the
/// objects, so no acknowledged change lacks its event, and no write that was rolled back has one.
/// </summary>
internal sealed class EventBatch(DateTimeOffset now, long maxBacklog)
{
    private const int MaxUserAgentLength = 256;

    private readonly List<Change> _changes = [];
    private readonly List<FeedScope> _scopes = [];
    private readonly Dictionary<(string Target, long Bucket), long> _queued = [];
    private long? _lastSequence;

    private readonly record struct Change(Bucket Bucket, string Name, ObjectSummary Version, bool IsNoncurrent, EventOrigin Origin);

    public int Count => _changes.Count;

    /// <summary>The webhooks for which <see cref="WriteAsync"/> has queued events.</summary>
    public IEnumerable<string> Targets => _queued.Keys.Select(static queue => queue.Target);

    public void AddCreation(Bucket bucket, string name, ObjectSummary created, EventOrigin origin) =>
        _changes.Add(new Change(bucket, name, created, IsNoncurrent: false, origin));

    /// <summary>Adds the permanent deletion of a version or of a delete marker.</summary>
    public void AddDeletion(Bucket bucket, ObjectSummary deleted, EventOrigin origin)
    {
        string name = origin == EventOrigin.Lifecycle ? EventNames.Expire : EventNames.Delete;
        _changes.Add(new Change(bucket, name, deleted, IsNoncurrent: deleted.IsMarker || deleted.Superseded is not null, origin));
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
            db.CountQueued(target, bucket, count, maxBacklog);
        if (next > first)
            db.SaveLastSequence(next - 1);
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
            db.AppendToFeed(new StoredEvent(sequence, bucket, Describe(change)));
        if (change.Bucket.Settings.Notifications is not { } rules)
            return hasListeners;

        IEnumerable<NotificationRule> matches = rules.Where(rule => rule.Filter.Matches(change.Name, change.Version.Key));
        NotificationRule[] chosen = [.. matches.DistinctBy(static rule => rule.Target)];
        foreach (NotificationRule rule in chosen)
        {
            db.QueueEvent(rule.Target, new StoredEvent(sequence, bucket, Describe(change) with { Rule = rule.Id }), maxBacklog);
            _queued[(rule.Target, bucket)] = _queued.GetValueOrDefault((rule.Target, bucket)) + 1;
        }

        return hasListeners || chosen.Length > 0;
    }

    private ObjectEvent Describe(Change change)
    {
        (Bucket bucket, string name, ObjectSummary version, bool isNoncurrent, EventOrigin origin) = change;
        bool isCreation = name is EventNames.Put or EventNames.Post or EventNames.Copy or EventNames.CompleteUpload;
        return new ObjectEvent(name, now, bucket.Name, bucket.Owner, version.Key)
        {
            Size = isCreation ? version.Size : null,
            ETag = isCreation ? version.ETag.Trim('"') : null,
            Version = bucket.Settings.Versioning == Versioning.Off ? null : version.VersionName,
            IsNoncurrent = isNoncurrent,
            User = origin.User,
            Address = (origin.Address is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : origin.Address)?.ToString(),
            UserAgent = origin.UserAgent is { Length: > MaxUserAgentLength } agent ? agent[..MaxUserAgentLength] : origin.UserAgent,
            RequestId = origin.RequestId,
        };
    }
}

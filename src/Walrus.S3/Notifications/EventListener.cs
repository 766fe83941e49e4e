using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>Follows the feed for one client, and selects the events that the client wants and may see.</summary>
internal sealed class EventListener(
    EventFeed feed, CatalogDatabase catalog, AccessKeys keys, TimeProvider time, TimeProvider calendar, Subscription subscription)
    : IDisposable
{
    private const int TicksPerRenewal = 4;

    // Access is rechecked once per tick, even without events. The ticks of all listeners are aligned, so that they can share queries.
    private static readonly TimeSpan TickTime = TimeSpan.FromSeconds(5);

    // Other processes check a subscription's expiry against their own clocks, which may run ahead. A subscription therefore lasts much
    // longer than its renewal period.
    private static readonly TimeSpan SubscriptionTime = TimeSpan.FromMinutes(3);

    private readonly ListenerAccess _access = new(subscription, keys, calendar);

    // The last known state of each bucket. After a bucket is deleted, this state is used to check access to its final events.
    private readonly Dictionary<long, Bucket> _lastKnown = [];
    private long _position, _caughtUpAt, _tick;
    private long? _finalPosition;
    private int _isDisposed;

    /// <exception cref="S3Exception">The key may not list the bucket with this prefix.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (await _access.FindRefusalAsync(subscription.Bucket) is { } refusal)
            throw S3Exception.AccessDenied(refusal);

        List<Bucket> buckets = subscription.Bucket is { } only ? [only] : await catalog.QueryAsync(BucketTable.ListBucketsAsync);
        buckets.FindAll(subscription.Scope.Covers).ForEach(Remember);
        _position = await SubscribeAsync(cancellationToken);
        _caughtUpAt = time.GetTimestamp();
        _tick = TickOf(_caughtUpAt);
    }

    /// <summary>
    /// Waits for events, and returns an empty list if there are none in time. Returns null if the listener must end, because its key, its
    /// permission or its bucket is gone, or because it has fallen so far behind that it could miss events.
    /// </summary>
    public async Task<List<StoredEvent>?> ReadAsync(TimeSpan maxWait, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        while (time.GetElapsedTime(_caughtUpAt) < EventFeed.Retention / 2 && _position < (_finalPosition ?? long.MaxValue))
        {
            FeedPage page = await feed.Reader.ReadAsync(_position).WaitAsync(cancellationToken);
            List<StoredEvent> inScope = page.Events.FindAll(stored => stored.Sequence > _position && subscription.Scope.Covers(stored));
            _position = Math.Max(_position, page.Last);
            _caughtUpAt = page.IsNewest ? Math.Max(_caughtUpAt, page.ReadAt) : _caughtUpAt;

            bool isNewTick = await TryStartTickAsync(page, cancellationToken);
            if ((isNewTick || inScope is not []) && !await MayContinueAsync(page))
                return null;

            List<StoredEvent> events = await SelectAsync(inScope, page);
            if (events is not [] || time.GetElapsedTime(started) >= maxWait)
                return events;
        }

        return null;
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            feed.Release(subscription.Key);
    }

    private long TickOf(long timestamp) => time.GetElapsedTime(0, timestamp).Ticks / TickTime.Ticks;

    /// <summary>
    /// Returns true at most once per tick, when it is time to recheck access. Also renews the subscription every few ticks.
    /// </summary>
    private async ValueTask<bool> TryStartTickAsync(FeedPage page, CancellationToken cancellationToken)
    {
        long tick = TickOf(page.ReadAt);
        if (tick <= _tick)
            return false;
        if (tick / TicksPerRenewal > _tick / TicksPerRenewal)
            await SubscribeAsync(cancellationToken);
        _tick = tick;
        return true;
    }

    private Task<long> SubscribeAsync(CancellationToken cancellationToken) => catalog.WriteAsync(
        db =>
        {
            db.Subscribe(subscription.Scope, time.GetUtcNow() + SubscriptionTime);
            return db.ReadLastSequenceAsync();
        },
        cancellationToken);

    private async Task<bool> MayContinueAsync(FeedPage page)
    {
        if (!await _access.TryReloadKeyAsync(page))
            return false;
        if (subscription.Bucket is not { Id: var id })
            return await _access.FindRefusalAsync(bucket: null) is null;

        // A deleted bucket does not end the listener at once, because its last events may be on later pages. The listener stops when it
        // reaches _finalPosition.
        if (await page.FindBucketAsync(id) is { } bucket)
            Remember(bucket);
        else
            _finalPosition ??= await catalog.QueryAsync(EventFeedTable.ReadLastSequenceAsync);
        return await _access.FindRefusalAsync(_lastKnown[id]) is null;
    }

    private async ValueTask<List<StoredEvent>> SelectAsync(List<StoredEvent> events, FeedPage page)
    {
        List<StoredEvent> selected = [];
        Dictionary<long, Visibility> visibility = [];
        foreach (StoredEvent stored in events)
        {
            if (subscription.Select(stored.Event) is not { } change)
                continue;

            Bucket bucket = await FindBucketAsync(stored, page);
            if (!visibility.TryGetValue(bucket.Id, out Visibility visible))
                visibility[bucket.Id] = visible = await _access.FindVisibilityAsync(bucket);
            if (visible >= (change.IsNoncurrent ? Visibility.AllVersions : Visibility.CurrentObjects))
                selected.Add(stored with { Event = await _access.RedactAsync(change, bucket) });
        }

        return subscription.IsMirror ? KeepLastOfEachKey(selected) : selected;
    }

    /// <summary>
    /// Keeps only the last event for each key, because an outdated event could make <c>mc mirror</c> truncate its copy of an object. That
    /// tool copies the object's current content, but takes the size from the event. It also handles events in parallel, so an outdated
    /// event may finish last.
    /// </summary>
    private static List<StoredEvent> KeepLastOfEachKey(IEnumerable<StoredEvent> events) =>
        [.. events.Reverse().DistinctBy(static stored => (stored.Bucket, stored.Event.Key)).Reverse()];

    private async Task<Bucket> FindBucketAsync(StoredEvent stored, FeedPage page)
    {
        if (await page.FindBucketAsync(stored.Bucket) is not { } bucket)
        {
            return _lastKnown.GetValueOrDefault(stored.Bucket)
                ?? new Bucket(stored.Bucket, stored.Event.Bucket, stored.Event.Owner, IsPublic: false, Created: default);
        }

        Remember(bucket);
        return bucket;
    }

    private void Remember(Bucket bucket)
    {
        if (subscription.Bucket is not null || bucket.Settings.Policy is not null)
            _lastKnown[bucket.Id] = bucket;
        else
            _lastKnown.Remove(bucket.Id);
    }
}

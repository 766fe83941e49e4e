using Walrus.Client.S3;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>A request to listen to one bucket, or to all buckets of the key's user if <c>Bucket</c> is null.</summary>
internal sealed record Subscription(S3KeyBody Key, Bucket? Bucket, EventFilter Filter)
{
    public RequestSource Source { get; init; }

    public FeedScope Scope { get; } =
        new(Bucket?.Id ?? FeedScope.AnyBucket, Bucket is null && !Key.IsRoot ? Key.User : FeedScope.AnyOwner);

    /// <summary>Charges for the steps that it takes to evaluate a bucket's policy.</summary>
    public Func<long, ValueTask> PayAsync { get; init; } = static _ => ValueTask.CompletedTask;
}

/// <summary>
/// Reads the feed for one client, which sees exactly the keys that a listing with its prefix would show. Its access key and the bucket's
/// rules are read together with each page of events, so a revoked permission applies to the very next event.
/// </summary>
internal sealed class EventListener(EventFeed feed, CatalogDatabase catalog, TimeProvider time, Subscription subscription) : IDisposable
{
    private const int PageSize = 500;

    // The subscription is much longer than its renewal period, because other processes compare its end with their own clocks.
    private static readonly TimeSpan SubscriptionTime = TimeSpan.FromMinutes(3), RenewalPeriod = TimeSpan.FromSeconds(20);

    private readonly Caller _caller = new(subscription.Key);
    private Bucket? _bucket = subscription.Bucket;
    private long _position, _renewedAt, _caughtUpAt;
    private int _isDisposed;

    private enum Visibility { Nothing, CurrentObjects, AllVersions }

    /// <summary>Events, with the last sequence number and their buckets at the same moment. A deleted bucket is missing.</summary>
    private sealed record Page(List<StoredEvent> Events, long Head, Dictionary<long, Bucket> Buckets);

    /// <exception cref="S3Exception">The key may not list the bucket with this prefix.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_bucket is not null && AccessRules.FindRefusal(await AskAsync(_bucket, S3Action.ListBucket)) is { } refusal)
            throw S3Exception.AccessDenied(refusal);
        _position = await SubscribeAsync(cancellationToken);
        _caughtUpAt = time.GetTimestamp();
    }

    /// <summary>
    /// Waits for events, and returns an empty list if there are none in time. Returns null if the listener must end, because its key, its
    /// permission or its bucket is gone, or because it has fallen so far behind that it could miss events.
    /// </summary>
    public async Task<List<StoredEvent>?> ReadAsync(TimeSpan maxWait, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        while (time.GetElapsedTime(_caughtUpAt) < EventFeed.Retention / 2)
        {
            if (time.GetElapsedTime(_renewedAt) >= RenewalPeriod)
                await SubscribeAsync(cancellationToken);

            long head = await feed.ReadHeadAsync();
            bool isTimeUp = time.GetElapsedTime(started) >= maxWait;
            List<StoredEvent>? events = head > _position || isTimeUp ? await ReadPageAsync() : [];
            if (events is not [] || isTimeUp)
                return events;
            if (_position >= head)
                await Task.Delay(EventFeed.PollPeriod, time, cancellationToken);
        }

        return null;
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            feed.Release(subscription.Key.User);
    }

    private Task<long> SubscribeAsync(CancellationToken cancellationToken)
    {
        _renewedAt = time.GetTimestamp();
        return catalog.WriteAsync(
            db =>
            {
                db.Subscribe(subscription.Scope, time.GetUtcNow() + SubscriptionTime);
                return db.ReadLastSequenceAsync();
            },
            cancellationToken);
    }

    private async Task<List<StoredEvent>?> ReadPageAsync()
    {
        if (await catalog.ReadAsync(QueryPageAsync) is not { } page)
            return null;

        bool isLastPage = page.Events.Count < PageSize;
        _position = isLastPage ? Math.Max(_position, page.Head) : page.Events[^1].Sequence;
        _caughtUpAt = isLastPage ? time.GetTimestamp() : _caughtUpAt;
        if (_bucket is not null && !page.Buckets.ContainsKey(_bucket.Id) && page.Events is [])
            return null;

        // The last events of a deleted bucket are checked against its last known rules.
        if (_bucket is not null)
            _bucket = page.Buckets[_bucket.Id] = page.Buckets.GetValueOrDefault(_bucket.Id, _bucket);
        Dictionary<long, Visibility> visibility = [];
        foreach ((long id, Bucket bucket) in page.Buckets)
            visibility[id] = await FindVisibilityAsync(bucket);
        if (_bucket is not null && visibility[_bucket.Id] == Visibility.Nothing)
            return null;

        Visibility ofDeletedBuckets = subscription.Key.IsRoot ? Visibility.AllVersions : Visibility.Nothing;
        return
        [
            .. from stored in page.Events
               where subscription.Filter.Matches(stored.Event.Name, stored.Event.Key)
               let needed = stored.Event.IsNoncurrent ? Visibility.AllVersions : Visibility.CurrentObjects
               where visibility.GetValueOrDefault(stored.Bucket, ofDeletedBuckets) >= needed
               select HideWriter(stored),
        ];
    }

    /// <summary>Returns null if the access key has been deleted.</summary>
    private async Task<Page?> QueryPageAsync(SqlSession db)
    {
        // A key from the configuration has no time of creation. A deleted key's id may belong to a newer key.
        S3KeyBody key = subscription.Key;
        if (key.Created is not null && (await db.LookUpAsync(key.AccessKey, bucket: "", key: "")).Key?.Created != key.Created)
            return null;

        List<StoredEvent> events = await db.ReadFeedAsync(subscription.Scope.Bucket, _position, PageSize);
        Dictionary<long, Bucket> buckets = [];
        foreach (long id in _bucket is null ? events.Select(static stored => stored.Bucket).Distinct() : [_bucket.Id])
        {
            if (await db.FindBucketAsync(id) is { } bucket)
                buckets[id] = bucket;
        }

        return new Page(events, await db.ReadLastSequenceAsync(), buckets);
    }

    private async Task<Visibility> FindVisibilityAsync(Bucket bucket)
    {
        // Like ListBuckets, a listener on the whole server does not cover the buckets of other users, even if they are public.
        if ((_bucket is null && !_caller.Reaches(bucket)) || !AccessRules.Allows(await AskAsync(bucket, S3Action.ListBucket)))
            return Visibility.Nothing;
        return AccessRules.Allows(await AskAsync(bucket, S3Action.ListBucketVersions)) ? Visibility.AllVersions : Visibility.CurrentObjects;
    }

    /// <summary>Builds the access check for a listing without a delimiter or a limit, because a listener gets neither.</summary>
    private async ValueTask<AccessRequest> AskAsync(Bucket bucket, S3Action action)
    {
        AccessContext context = new() { Now = time.GetUtcNow(), Source = subscription.Source };
        AccessRequest question = new(_caller, action, bucket) { Context = context.With("s3:prefix", subscription.Filter.Prefix) };
        await subscription.PayAsync(AccessRules.StepsFor(question));
        return question;
    }

    /// <summary>Removes the writer's name and address, unless the listener belongs to the bucket's owner.</summary>
    private StoredEvent HideWriter(StoredEvent stored) => subscription.Key.IsRoot || subscription.Key.User == stored.Event.Owner
        ? stored
        : stored with { Event = stored.Event with { User = "", Address = null } };
}

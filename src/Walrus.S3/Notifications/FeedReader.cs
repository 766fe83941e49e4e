using System.Collections.Concurrent;
using Walrus.Runtime.Replication;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>A page of consecutive events that all listeners in a process share.</summary>
internal sealed class FeedPage(CatalogDatabase catalog)
{
    // Permissions are cached for only one page of events. With a longer-lived cache, a listener could still receive new events after its
    // permission was revoked.
    private readonly ConcurrentDictionary<long, Lazy<Task<Bucket?>>> _buckets = [];
    private readonly ConcurrentDictionary<string, Lazy<Task<Lookup>>> _keys = [];

    public required List<StoredEvent> Events { get; init; }

    /// <summary>The sequence number up to which the feed was read for this page.</summary>
    public required long Last { get; init; }

    /// <summary>Whether the feed had no further events when the page was read.</summary>
    public required bool IsNewest { get; init; }

    /// <summary>The timestamp at which the page was read.</summary>
    public required long ReadAt { get; init; }

    public Task<Bucket?> FindBucketAsync(long id) =>
        _buckets.GetOrAdd(id, _ => new(() => catalog.QueryAsync(db => db.FindBucketAsync(id)))).Value;

    public async Task<StoredKey?> FindKeyAsync(string id) =>
        (await _keys.GetOrAdd(id, _ => new(() => catalog.QueryAsync(db => db.LookUpAsync(id, bucket: "", key: "")))).Value).Key;
}

/// <summary>
/// Reads the event feed once for all listeners of a process, and caches the last few pages. If a slow listener needs a page that is no
/// longer cached, the page is read again. A slow listener therefore uses little memory and does not delay other listeners.
/// </summary>
/// <remarks>
/// Each process polls the feed, so a listener hears of a change up to 0.15 s late. Orleans streams would need a subscription protocol, and
/// would not order the changes of two gateways.
/// </remarks>
internal sealed class FeedReader(CatalogDatabase catalog, ICommitLog commits, TimeProvider time)
{
    private const int PageSize = 500, MaxPages = 8;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly List<Read> _reads = [];
    private long _head = long.MaxValue;

    private sealed record Read(long After, Task<FeedPage> Page)
    {
        public bool IsUseless => Page.IsCompleted && (!Page.IsCompletedSuccessfully || Page.Result.Events is []);

        public bool Continues(long position) =>
            After <= position && (!Page.IsCompleted || (Page.IsCompletedSuccessfully && position < Page.Result.Last));
    }

    /// <summary>
    /// Returns a page with the events that directly follow a position. The page may also contain earlier events, or be empty.
    /// </summary>
    public Task<FeedPage> ReadAsync(long position)
    {
        lock (_lock)
        {
            _reads.RemoveAll(static read => read.IsUseless);
            if (_reads.Where(read => read.Continues(position)).MaxBy(static read => read.After) is { } shared)
                return shared.Page;
            if (_reads.Count == MaxPages)
                _reads.RemoveAt(0);
            _reads.Add(new Read(position, Task.Run(() => QueryAsync(position))));
            return _reads[^1].Page;
        }
    }

    public void ForgetPages()
    {
        lock (_lock)
            _reads.Clear();
    }

    private async Task<FeedPage> QueryAsync(long after)
    {
        if (after >= Volatile.Read(ref _head))
            await Task.Delay(PollPeriod, time);

        (List<StoredEvent> events, long head) = await catalog.QueryAsync(db => db.ReadFeedAsync(after, PageSize));
        Volatile.Write(ref _head, head);
        if (events.Count > 0)
            await commits.WaitAsync();
        bool isNewest = events.Count < PageSize;
        long last = isNewest ? head : events[^1].Sequence;
        return new FeedPage(catalog) { Events = events, Last = last, IsNewest = isNewest, ReadAt = time.GetTimestamp() };
    }
}

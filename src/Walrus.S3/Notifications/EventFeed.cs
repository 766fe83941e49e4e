using Walrus.Grains.Jobs;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;

namespace Walrus.S3.Notifications;

/// <summary>
/// Admits the listeners of this process, and deletes old events from the catalog's feed. Each listener reads the feed at its own position,
/// so a slow one holds no memory and delays nobody.
/// </summary>
internal sealed class EventFeed(CatalogDatabase catalog, NetworkClock clock) : IJob
{
    public const int MaxListeners = 200, MaxListenersPerUser = 100;

    public static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>The minimum time for which an event stays in the feed.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(2);

    private const int EventsPerTrim = 5000;

    private readonly Lock _lock = new();
    private readonly List<string> _users = [];
    private (Task<long> Sequence, long ReadAt)? _head;

    // The events up to this sequence number are deleted once it is old enough. This does not depend on the clocks of other processes.
    private (long Sequence, long ReadAt)? _mark;

    public JobOptions Options { get; } = new("s3_event_feed") { MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    public TimeSpan Period => TimeSpan.FromMinutes(1);

    private TimeProvider Time => clock.Underlying;

    public bool IsOutage(Exception failure) => failure is S3Exception;

    /// <summary>Starts a listener, which sees every change that commits after this method returns.</summary>
    public async Task<EventListener> ListenAsync(Subscription subscription, CancellationToken cancellationToken)
    {
        await catalog.RequireUpgradeAsync("Listening for events", cancellationToken);
        Admit(subscription.Key.User);
        EventListener listener = new(this, catalog, Time, subscription);
        try
        {
            await listener.StartAsync(cancellationToken);
            return listener;
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    /// <summary>Returns a recent value of the last sequence number. All listeners share one query for each period.</summary>
    public Task<long> ReadHeadAsync()
    {
        lock (_lock)
        {
            if (_head is not { } head || (head.Sequence.IsCompleted && Time.GetElapsedTime(head.ReadAt) >= PollPeriod / 2))
                _head = head = (Task.Run(() => catalog.QueryAsync(EventFeedTable.ReadLastSequenceAsync)), Time.GetTimestamp());
            return head.Sequence;
        }
    }

    public void Release(string user)
    {
        lock (_lock)
            _users.Remove(user);
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (!catalog.IsUpgraded || (_mark is { } recent && Time.GetElapsedTime(recent.ReadAt) < Retention))
            return StepResult.Done;

        DateTimeOffset now = Time.GetUtcNow();
        if (_mark is { Sequence: var last } && await catalog.QueryAsync(db => db.CanTrimFeedAsync(last, now)))
        {
            await catalog.WriteAsync(db => db.TrimFeed(last, now, EventsPerTrim), cancellationToken);
            return StepResult.More;
        }

        _mark = (await ReadHeadAsync(), Time.GetTimestamp());
        return StepResult.Done;
    }

    private void Admit(string user)
    {
        lock (_lock)
        {
            if (_users.Count >= MaxListeners || _users.Count(other => other == user) >= MaxListenersPerUser)
                throw S3Exception.SlowDown($"A server allows {MaxListeners} listeners, and {MaxListenersPerUser} for each user.");
            _users.Add(user);
        }
    }
}

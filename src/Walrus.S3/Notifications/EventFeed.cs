using Walrus.Client.S3;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.S3.Access;
using Walrus.S3.Catalog;

namespace Walrus.S3.Notifications;

/// <summary>Starts this process's event listeners and limits their number. Also deletes old events from the catalog's feed.</summary>
internal sealed class EventFeed(CatalogDatabase catalog, AccessKeys keys, NetworkClock clock, ICommitLog commits) : IJob
{
    // Each user may have 100 listeners. Once all users together have 200, every user except root is limited to 10. Only the operator can
    // add users, so no overall limit is needed.
    public const int MaxListenersPerUser = 100, MaxListenersIfBusy = 10, BusyListeners = 200;

    /// <summary>The minimum time for which an event stays in the feed.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(2);

    private const int EventsPerTrim = 5000;

    private readonly Lock _lock = new();
    private readonly List<string?> _users = [];

    // The events up to this sequence number are deleted once it is old enough. This does not depend on the clocks of other processes.
    private (long Sequence, long ReadAt)? _mark;

    public JobOptions Options { get; } = new("s3_event_feed") { MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    public TimeSpan Period => TimeSpan.FromMinutes(1);

    public FeedReader Reader { get; } = new(catalog, commits, clock.Underlying);

    private TimeProvider Time => clock.Underlying;

    public bool IsOutage(Exception failure) => failure is S3Exception;

    /// <summary>Starts a listener, which sees every change that commits after this method returns.</summary>
    public async Task<EventListener> ListenAsync(Subscription subscription, CancellationToken cancellationToken)
    {
        Admit(subscription.Key);
        EventListener listener = new(this, catalog, keys, Time, clock.Calendar, subscription);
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

    public void Release(S3KeyBody key)
    {
        lock (_lock)
        {
            _users.Remove(UserOf(key));
            if (_users is [])
                Reader.ForgetPages();
        }
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (!catalog.WasOpened || (_mark is { } recent && Time.GetElapsedTime(recent.ReadAt) < Retention))
            return StepResult.Done;

        DateTimeOffset now = Time.GetUtcNow();
        if (_mark is { Sequence: var last } && await catalog.QueryAsync(db => db.CanTrimFeedAsync(last, now)))
        {
            await catalog.WriteAsync(db => db.TrimFeed(last, now, EventsPerTrim), cancellationToken);
            return StepResult.More;
        }

        _mark = (await catalog.QueryAsync(EventFeedTable.ReadLastSequenceAsync), Time.GetTimestamp());
        return StepResult.Done;
    }

    // Listeners are counted per user. The root key is counted separately, under null.
    private static string? UserOf(S3KeyBody key) => key.IsRoot ? null : key.User;

    private void Admit(S3KeyBody key)
    {
        lock (_lock)
        {
            int limit = key.IsRoot || _users.Count < BusyListeners ? MaxListenersPerUser : MaxListenersIfBusy;
            if (_users.Count(user => user == UserOf(key)) >= limit)
            {
                throw S3Exception.SlowDown(
                    $"A user may have {MaxListenersPerUser} listeners, or {MaxListenersIfBusy} once the server has {BusyListeners}.");
            }

            _users.Add(UserOf(key));
        }
    }
}

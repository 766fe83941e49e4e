using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Orleans.Placement;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;

namespace Walrus.S3.Notifications;

/// <summary>Delivers the events of one webhook. The key is the webhook's name.</summary>
[Alias("walrus.s3.webhook"), GrainInterfaceType("walrus.s3.webhook")]
internal interface IWebhookGrain : IGrainWithStringKey
{
    /// <summary>Delivers events for a few seconds. Returns the time to wait before the next call, or null if none are left.</summary>
    [Alias("deliver"), ResponseTimeout("00:05:00")]
    Task<TimeSpan?> DeliverAsync();
}

/// <summary>
/// Makes one process at a time deliver to a webhook. Different keys are sent in parallel. A key's next event is sent only after the
/// previous one has been removed from the catalog, so a crash can repeat an event, but cannot lose or reorder it.
/// </summary>
/// <remarks>The grain activates on the caller's silo, because only processes with the role s3 have the database and the URL.</remarks>
[PreferLocalPlacement]
internal sealed class WebhookGrain(
    S3Setup setup, CatalogDatabase catalog, CatalogSnapshots snapshots, WebhookClient client, S3Metrics metrics, LedgerReplica replica,
    NetworkClock clock, IHostApplicationLifetime lifetime) : Grain, IWebhookGrain
{
    // Only the oldest events are in memory, however long the backlog is.
    private const int WindowSize = 1000, ParallelRequests = 8;

    // No request starts after this time, so that newer events are read and a crash repeats little.
    private static readonly TimeSpan CallTime = TimeSpan.FromSeconds(2);

    private readonly RetrySchedule _retries = new(setup.Settings.Notifications.FirstRetry, clock.Underlying);

    public async Task<TimeSpan?> DeliverAsync()
    {
        this.MoveIfCutOff(replica);
        if (_retries.Pause > TimeSpan.Zero)
            return _retries.Pause;

        string target = this.GetPrimaryKeyString();
        return await Task.Run(() => DeliverOldestAsync(target, lifetime.ApplicationStopping));
    }

    private async Task<TimeSpan?> DeliverOldestAsync(string target, CancellationToken cancellationToken)
    {
        // A copy of the database must not deliver the events of the original.
        await snapshots.RequireCurrentAsync(cancellationToken);
        List<StoredEvent> waiting = await catalog.QueryAsync(db => db.ListWaitingAsync(target, WindowSize));
        bool hasMore = waiting.Count == WindowSize;
        _retries.KeepOnly(waiting.Select(static stored => stored.Sequence));

        long started = clock.Underlying.GetTimestamp();
        while (waiting.Count > 0 && _retries.Pause == TimeSpan.Zero && HasTime(started))
        {
            StoredEvent[] due = ChooseDue(waiting);
            if (due is [])
                return setup.Settings.Notifications.FirstRetry;

            IReadOnlyDictionary<long, Attempt> round = await PostAsync(target, due, started, cancellationToken);
            RoundOutcome outcome = _retries.Record(round);
            string? error = round.Values.FirstOrDefault(static attempt => !attempt.IsAccepted)?.Cause;
            await catalog.WriteAsync(db => SaveAsync(db, target, outcome, error), cancellationToken);

            HashSet<long> finished = [.. outcome.Delivered, .. outcome.SetAside];
            waiting.RemoveAll(stored => finished.Contains(stored.Sequence));
        }

        return waiting.Count > 0 || hasMore ? _retries.Pause : null;
    }

    /// <summary>Returns each key's oldest event, if it is due. Those that keep failing come last, so they block no others.</summary>
    private StoredEvent[] ChooseDue(List<StoredEvent> waiting) =>
    [
        .. from stored in waiting.DistinctBy(static stored => (stored.Event.Bucket, stored.Event.Key))
           where _retries.IsDue(stored.Sequence)
           orderby _retries.CountAttempts(stored.Sequence)
           select stored,
    ];

    /// <summary>Posts events until the time is up or the target seems to be down. Returns the results of those that were sent.</summary>
    private async Task<IReadOnlyDictionary<long, Attempt>> PostAsync(
        string target, StoredEvent[] events, long started, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<long, Attempt> round = [];
        bool seemsDown = false;
        ParallelOptions options = new() { MaxDegreeOfParallelism = ParallelRequests, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(events.TakeWhile(_ => !Volatile.Read(ref seemsDown) && HasTime(started)), options, PostOneAsync);
        return round;

        async ValueTask PostOneAsync(StoredEvent stored, CancellationToken stopping)
        {
            Attempt attempt = round[stored.Sequence] = await client.PostAsync(target, stored, stopping);
            metrics.CountWebhookRequest(target, attempt.Result);
            if (attempt.IsOutage)
                Volatile.Write(ref seemsDown, true);
        }
    }

    private async Task SaveAsync(SqlSession db, string target, RoundOutcome outcome, string? error)
    {
        await db.DeleteEventsAsync(target, outcome.Delivered, areSetAside: false);
        await db.MoveEventsAsync(target, outcome.SetAside, areSetAside: false);
        if (error is not null)
            db.SaveWebhookError(target, error, clock.Underlying.GetUtcNow());
        if (!_retries.HasFailures)
            db.EndWebhookError(target);
    }

    private bool HasTime(long started) => clock.Underlying.GetElapsedTime(started) < CallTime;
}

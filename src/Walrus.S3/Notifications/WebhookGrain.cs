using Microsoft.Extensions.Hosting;
using Orleans.Placement;
using Walrus.Runtime.Operations.Notifying;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;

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
/// <remarks>
/// The grain activates on the caller's silo, because only processes with the role s3 have the database and the URL. If a process that has
/// been declared dead still has a request in flight, that repetition can arrive after a newer event. Its sequencer reveals this.
/// </remarks>
[PreferLocalPlacement]
[WalrusGrain("webhook")]
internal sealed class WebhookGrain(
    S3Setup setup, CatalogDatabase catalog, CatalogFence fence, WebhookClient client, S3Metrics metrics, LedgerReplica replica,
    NetworkClock clock, IHostApplicationLifetime lifetime, ICommitLog commits) : Grain, IWebhookGrain
{
    // Only the oldest events are in memory, however long the backlog is.
    private const int WindowSize = 1000;

    // The approximate time limit for one call to DeliverAsync. Unfinished HTTP requests continue after the call returns. The limit is
    // short, so that new events are picked up sooner and fewer events are sent again after a crash.
    private static readonly TimeSpan CallTime = TimeSpan.FromSeconds(2);

    private readonly WebhookSender _sender = new(setup.Settings.Notifications, clock.Underlying);

    /// <summary>How often to check for new events while older events are slow or failing.</summary>
    private TimeSpan PollPeriod => setup.Settings.Notifications.FirstRetry;

    public async Task<TimeSpan?> DeliverAsync()
    {
        if (!_sender.IsBusy && _sender.Retries.Pause is { Ticks: > 0 } pause)
            return pause;

        string target = this.GetPrimaryKeyString();
        try
        {
            return await Task.Run(() => DeliverOldestAsync(target, lifetime.ApplicationStopping));
        }
        catch
        {
            // Move to another silo if this one has lost contact with the ledger. This is done only after a failure, because moving resets
            // the retry delays.
            this.MoveIfCutOff(replica);
            fence.MoveIfOutdated(this);
            throw;
        }
    }

    // Wait for the open requests. Otherwise, the next activation could send a second, concurrent request for the same object key.
    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        _sender.WaitForAllAsync(cancellationToken);

    private async Task<TimeSpan?> DeliverOldestAsync(string target, CancellationToken cancellationToken)
    {
        // A copy of the database must not deliver the events of the original.
        await fence.RequireCurrentAsync(cancellationToken);
        List<StoredEvent> waiting = await catalog.QueryAsync(db => db.ListWaitingAsync(target, WindowSize));
        if (waiting.Count > 0)
            await commits.WaitAsync();
        bool hasMore = waiting.Count == WindowSize;
        _sender.Retries.KeepOnly(waiting.Select(static stored => stored.Sequence));

        long started = clock.Underlying.GetTimestamp();
        while (HasTime(started) && await SendAsync(target, waiting, started, cancellationToken) is { IsEmpty: false } results)
        {
            await catalog.WriteAsync(db => SaveAsync(db, target, results), cancellationToken);
            HashSet<long> finished = [.. results.Delivered, .. results.SetAside];
            waiting.RemoveAll(stored => finished.Contains(stored.Sequence));
        }

        if (_sender.IsBusy || !HasTime(started))
            return TimeSpan.Zero;
        if (waiting is [])
            return hasMore ? TimeSpan.Zero : null;

        // Poll less often while the target is down.
        return _sender.Retries.RetryPause > 4 * PollPeriod ? 4 * PollPeriod : PollPeriod;
    }

    /// <summary>Sends the events that are due, and returns the results that have come in. It does not wait for slow requests.</summary>
    private async Task<DeliveryResults> SendAsync(
        string target, List<StoredEvent> waiting, long started, CancellationToken cancellationToken)
    {
        DeliveryResults results = new();
        Queue<StoredEvent> due = _sender.ChooseDue(waiting);
        do
        {
            _sender.Start(due, PostAsync);
            if (!await _sender.WaitAsync(_sender.HasRoom ? PollPeriod : CallTime))
                break;
            await _sender.CollectAsync(results);
        }
        while (due.Count > 0 && HasTime(started));
        return results;

        async Task<Attempt> PostAsync(StoredEvent stored)
        {
            Attempt attempt = await client.PostAsync(target, stored, cancellationToken);
            metrics.CountWebhookRequest(target, attempt.Result);
            return attempt;
        }
    }

    private async Task SaveAsync(SqlSession db, string target, DeliveryResults results)
    {
        await db.DeleteEventsAsync(target, [.. results.Delivered], areSetAside: false);
        await db.MoveEventsAsync(target, [.. results.SetAside], areSetAside: false);
        if (results.Error is not null)
            db.SaveWebhookError(target, results.Error, clock.Underlying.GetUtcNow());
        if (!_sender.Retries.HasFailures)
            db.EndWebhookError(target);
    }

    private bool HasTime(long started) => clock.Underlying.GetElapsedTime(started) < CallTime;
}

using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.GrainDirectory;
using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.S3.Catalog;

namespace Walrus.S3.Notifications;

/// <summary>
/// Delivers events by calling each webhook's grain until no events remain. The calls run in the background, so a slow webhook does not
/// delay the others. This job wakes up when events are committed. <see cref="WebhookMonitor"/> also wakes it if another process has left
/// events undelivered.
/// </summary>
internal sealed partial class WebhookDriver(
    CatalogDatabase catalog, WebhookClient client, IGrainFactory grains, NetworkClock clock, RestoreHold restore,
    ILogger<WebhookDriver> logger, IGrainDirectoryCache? addresses = null) : IWakingJob, IHostedService
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    private readonly WakeUpSignal _changes = new();
    private readonly ConcurrentDictionary<string, string> _failures = [];

    // _woken holds the webhooks that need another grain call. _busy holds the webhooks that have a grain call running, or are pausing after
    // one.
    private readonly ConcurrentDictionary<string, bool> _woken = [], _busy = [];

    public JobOptions Options { get; } =
        new("s3_webhook_delivery") { Problem = Problems.S3DeliveryStalled, NeedsLedger = false, RetriesOnWakeUp = true };

    public Task NextWakeUp() => _changes.Next();

    public Task StartAsync(CancellationToken cancellationToken)
    {
        catalog.EventsQueued += Wake;
        return Task.CompletedTask;
    }

    // There is nothing to stop. The job runner has canceled the calls, and undelivered events stay in the catalog.
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Wake(string target)
    {
        if (client.Knows(target) && _woken.TryAdd(target, true))
            _changes.Raise();
    }

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (restore.MayBeDrill && !_woken.IsEmpty)
            return Task.FromResult(StepResult.FailedIf(RestoreHold.ExplainDrill("The events for webhooks")));
        foreach (string target in _woken.Keys)
        {
            if (_busy.TryAdd(target, true))
                DeliverAsync(target, cancellationToken).Ignore();
        }

        return Task.FromResult(StepResult.FailedIf(_failures.Values.FirstOrDefault()));
    }

    private async Task DeliverAsync(string target, CancellationToken cancellationToken)
    {
        _woken.TryRemove(target, out _);
        if (await TryDeliverAsync(target, cancellationToken) is { } pause)
        {
            await Task.Delay(pause, clock.Underlying, cancellationToken);
            _woken[target] = true;
        }

        _busy.TryRemove(target, out _);
        _changes.Raise();
    }

    private async Task<TimeSpan?> TryDeliverAsync(string target, CancellationToken cancellationToken)
    {
        try
        {
            IWebhookGrain grain = grains.GetGrain<IWebhookGrain>(target).ForgetAddress(addresses);
            TimeSpan? pause = await grain.DeliverAsync().WaitAsync(cancellationToken);
            _failures.TryRemove(target, out _);
            return pause;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            if (_failures.TryAdd(target, $"The events of the webhook '{target}' cannot be sent: {ex.Message}"))
                LogFailed(target, ex);
            return PauseAfterFailure;
        }
    }

    // The level is Information, because the health registry logs a warning if the failure lasts.
    [LoggerMessage(1, LogLevel.Information, "The delivery to the webhook '{Target}' failed and will be retried.")]
    private partial void LogFailed(string target, Exception failure);
}

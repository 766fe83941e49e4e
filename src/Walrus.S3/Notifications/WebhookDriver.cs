using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Health;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;

namespace Walrus.S3.Notifications;

/// <summary>
/// Calls the grain of each webhook that has events, until none are left. Each webhook has its own loop, so one that is slow delays no
/// other. A commit starts the loop at once, and <see cref="WebhookMonitor"/> starts it for events that another process has left behind.
/// </summary>
internal sealed partial class WebhookDriver(
    CatalogDatabase catalog, WebhookClient client, IGrainFactory grains, HealthRegistry health, NetworkClock clock,
    ILogger<WebhookDriver> logger) : IHostedService, IDisposable
{
    private static readonly Problem Stalled = new("s3_delivery_stalled") { Grace = TimeSpan.FromMinutes(1) };
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Task> _loops = [];
    private readonly Dictionary<string, string> _failures = [];

    // The targets that have been woken since their last call began.
    private readonly HashSet<string> _woken = [];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        catalog.EventsQueued += Wake;
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        Task loops;
        lock (_lock)
            loops = Task.WhenAll(_loops.Values);

        // The loops end by cancellation. Their events stay in the catalog.
        await loops.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // The source is canceled rather than disposed, because a late commit may still wake a target.
    public void Dispose() => _stopping.Cancel();

    public void Wake(string target)
    {
        if (!client.Knows(target) || _stopping.IsCancellationRequested)
            return;
        lock (_lock)
        {
            if (_woken.Add(target) && !_loops.ContainsKey(target))
                _loops[target] = Task.Run(() => DeliverAllAsync(target, _stopping.Token));
        }
    }

    private async Task DeliverAllAsync(string target, CancellationToken cancellationToken)
    {
        IWebhookGrain grain = grains.GetGrain<IWebhookGrain>(target);
        TimeSpan? pause = null;
        while (Continues(target, hasEvents: pause is not null))
        {
            pause = await TryDeliverAsync(grain, target, cancellationToken);
            await Task.Delay(pause ?? TimeSpan.Zero, clock.Underlying, cancellationToken);
        }
    }

    /// <summary>Returns whether a loop continues. Otherwise it is removed under the same lock, so that no wake-up is lost.</summary>
    private bool Continues(string target, bool hasEvents)
    {
        lock (_lock)
        {
            bool continues = _woken.Remove(target) || hasEvents;
            if (!continues)
                _loops.Remove(target);
            return continues;
        }
    }

    private async Task<TimeSpan?> TryDeliverAsync(IWebhookGrain grain, string target, CancellationToken cancellationToken)
    {
        try
        {
            TimeSpan? pause = await grain.DeliverAsync().WaitAsync(cancellationToken);
            Report(target, failure: null);
            return pause;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            Report(target, failure);
            return PauseAfterFailure;
        }
    }

    private void Report(string target, Exception? failure)
    {
        lock (_lock)
        {
            if (failure is null)
                _failures.Remove(target);
            else if (_failures.TryAdd(target, $"The events of the webhook '{target}' cannot be sent: {failure.Message}"))
                LogFailed(target, failure);
            health.Report(Stalled, _failures.Values.FirstOrDefault());
        }
    }

    // The level is Information, because the health registry logs a warning if the failure lasts.
    [LoggerMessage(1, LogLevel.Information, "The delivery to the webhook '{Target}' failed and will be retried.")]
    private partial void LogFailed(string target, Exception failure);
}

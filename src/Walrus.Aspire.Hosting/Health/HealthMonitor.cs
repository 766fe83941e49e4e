using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Aspire.Hosting;

/// <summary>
/// Shows the health of a resource in Aspire, and releases the services that wait for it once it is usable.
/// </summary>
/// <remarks>
/// An ordinary health check cannot do both, because <c>WaitFor</c> would wait until the check is Healthy, although a Degraded network
/// still reads and writes. Without such a check, <c>WaitFor</c> waits only for the handlers of the resource's ready event. This class
/// therefore publishes its own health report, and delays that event.
/// Aspire remembers the first ready event, so this class itself holds services back during a restart. If a user adds a health check to the
/// resource, <c>WaitFor</c> waits for Healthy again.
/// </remarks>
internal sealed class HealthMonitor
{
    private const string ReportName = "walrus";

    private static readonly TimeSpan HealthyPeriod = TimeSpan.FromSeconds(3), UnhealthyPeriod = TimeSpan.FromSeconds(1);

    // A starting cluster is Degraded until its last node is up. Waiting for that node spares the application's first uploads a repair.
    private static readonly TimeSpan LastNodeWait = TimeSpan.FromSeconds(10);

    // Aspire's list of subscriptions has no lock, and resources become ready on different threads.
    private static readonly Lock Subscribing = new();

    private readonly IResource _resource;
    private readonly Func<CancellationToken, Task<HealthCheckResult>> _check;
    private readonly TimeProvider _time = TimeProvider.System;
    private volatile TaskCompletionSource _usable = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _workingSince;
    private int _readyEvents;

    private HealthMonitor(IResource resource, Func<CancellationToken, Task<HealthCheckResult>> check) =>
        (_resource, _check) = (resource, check);

    /// <summary>The result of the last check, or null while the resource starts.</summary>
    public HealthReportSnapshot? Report { get; private set; }

    /// <summary>Monitors a resource whenever it runs. Call this before adding other handlers of its ready event.</summary>
    public static HealthMonitor Attach<T>(IResourceBuilder<T> builder, Func<CancellationToken, Task<HealthCheckResult>> check)
        where T : IResource
    {
        HealthMonitor monitor = new(builder.Resource, check);
        builder.OnInitializeResource((_, initialized, cancellationToken) => monitor.RunAsync(initialized.Notifications, cancellationToken))
            .OnBeforeResourceStarted((_, starting, _) => monitor.ResetAsync(starting.Services))
            .OnResourceReady((_, ready, running) => monitor.DelayReadyEventAsync(builder.ApplicationBuilder, ready.Services, running));
        return monitor;
    }

    public Task WaitUntilUsableAsync(CancellationToken cancellationToken) => _usable.Task.WaitAsync(cancellationToken);

    /// <summary>Forgets the last result, because the process behind the resource is starting.</summary>
    public Task ResetAsync(IServiceProvider services)
    {
        if (_usable.Task.IsCompleted)
            _usable = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _workingSince = null;
        return PublishAsync(services.GetRequiredService<ResourceNotificationService>(), report: null);
    }

    private async Task RunAsync(ResourceNotificationService notifications, CancellationToken cancellationToken)
    {
        await PublishAsync(notifications, report: null);
        while (true)
        {
            await notifications.WaitForResourceAsync(_resource.Name, KnownResourceStates.Running, cancellationToken);
            TaskCompletionSource usable = _usable;
            HealthCheckResult result = await CheckAsync(cancellationToken);
            // The resource has been restarted meanwhile, so the result is about its earlier process.
            if (usable != _usable)
                continue;
            await PublishAsync(notifications, new HealthReportSnapshot(ReportName, result.Status, result.Description, ExceptionText: null));

            _workingSince = result.Status == HealthStatus.Unhealthy ? null : _workingSince ?? _time.GetTimestamp();
            if (result.Status == HealthStatus.Healthy || (_workingSince is { } since && _time.GetElapsedTime(since) >= LastNodeWait))
                usable.TrySetResult();
            await Task.Delay(result.Status == HealthStatus.Healthy ? HealthyPeriod : UnhealthyPeriod, _time, cancellationToken);
        }
    }

    private async Task<HealthCheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _check(cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            return HealthCheckResult.Unhealthy(_usable.Task.IsCompleted ? exception.Message : $"It is starting. {exception.Message}");
        }
    }

    private Task PublishAsync(ResourceNotificationService notifications, HealthReportSnapshot? report)
    {
        Report = report;
        HealthReportSnapshot shown = report ?? new HealthReportSnapshot(ReportName, Status: null, Description: null, ExceptionText: null);
        return notifications.PublishUpdateAsync(_resource, snapshot =>
            snapshot.WithHealthReports([shown, .. snapshot.HealthReports.Where(static other => other.Name != ReportName)]));
    }

    /// <summary>Waits until the resource is usable.</summary>
    /// <param name="running">Is canceled when the process that this event is about has ended.</param>
    private async Task DelayReadyEventAsync(
        IDistributedApplicationBuilder application, IServiceProvider services, CancellationToken running)
    {
        CancellationToken stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await _usable.Task.WaitAsync(stopping);
        // The next process has its own event. Finishing this one would run the other handlers twice, and failing it would fail the
        // waiting services.
        if (running.IsCancellationRequested)
            await Task.Delay(Timeout.InfiniteTimeSpan, _time, stopping);

        // This late subscription runs after Aspire's own wait.
        lock (Subscribing)
        {
            if (++_readyEvents == 1)
                application.Eventing.Subscribe<BeforeResourceStartedEvent>(WaitForRestartAsync);
        }
    }

    /// <summary>Holds back a service while the resource restarts. Aspire does not, because it remembers the first ready event.</summary>
    private async Task WaitForRestartAsync(BeforeResourceStartedEvent starting, CancellationToken cancellationToken)
    {
        bool waits = starting.Resource.Annotations.OfType<WaitAnnotation>()
            .Any(wait => wait.Resource == _resource && wait.WaitType == WaitType.WaitUntilHealthy);
        if (!waits || _usable.Task.IsCompleted)
            return;
        ILogger log = starting.Services.GetRequiredService<ResourceLoggerService>().GetLogger(starting.Resource);
        LoggerMessage.Define<string>(LogLevel.Information, default, "Waiting for '{Resource}' to restart.")(log, _resource.Name, null);
        await _usable.Task.WaitAsync(cancellationToken);
    }
}

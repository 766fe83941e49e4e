using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Hosting.Options;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Storage.Devices;
using Walrus.Storage.Disks;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Lets the operator replace a disk while the server runs. This job closes sliver stores that are out of service, so that their disk can be
/// unmounted. When a blank disk appears at the same path, the job starts using it. Each disk has its own task, because any call to a failed
/// disk may hang.
/// </summary>
internal sealed partial class DiskSwaps(ProcessDisks disks, ILogger<DiskSwaps> logger) : IJob, IHostedService
{
    private readonly ConcurrentDictionary<Disk, Task> _running = [];
    private readonly HashSet<DiskStore> _unused = [];

    public JobOptions Options { get; } = new("disk_swaps") { NeedsLedger = false, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        foreach ((Disk disk, Task ended) in _running.Where(static entry => entry.Value.IsCompleted))
        {
            _running.TryRemove(disk, out _);
            await ended;
        }

        foreach (Disk disk in disks.All.Where(disk => !_running.ContainsKey(disk)))
        {
            // After a store goes out of service, keep it open until this job's next step, so that the calls in progress can finish.
            DiskStore[] unused = [.. from tenant in disk.Tenants where !tenant.IsInService select tenant.Part];
            if (!_unused.IsSupersetOf(unused))
                _unused.UnionWith(unused);
            else if (unused is not [] || disk.IsOutOfService)
                _running[disk] = AttendAsync(disk, unused);
        }

        return StepResult.Done;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits for the running tasks, so that no task opens a store after shutdown has closed the other stores.</summary>
    public async Task StopAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(_running.Values).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task AttendAsync(Disk disk, DiskStore[] unused)
    {
        await Task.WhenAll(unused.Select(static part => DiskThreads.Shared.StartAsync(() => part.Store.DisposeAsync().AsTask())));
        if (disk is { IsListed: true, IsOutOfService: true } && unused.Length == disk.Tenants.Count)
            await DiskThreads.Shared.StartAsync(() => ReplaceAsync(disk));
    }

    private async Task ReplaceAsync(Disk lost)
    {
        string? refusal = null;
        try
        {
            if (await disks.TryReplaceAsync(lost))
                LogReplaced(logger, lost.Name, lost.Folder);
        }
        catch (OptionException exception)
        {
            refusal = exception.Message;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            refusal = $"The disk at {lost.Folder} cannot be used: {ex.Message.TrimEnd('.')}. Let the server's user write to that "
                + "folder. If the server runs as a service or in a container, restart it.";
        }

        if (refusal is not null && refusal != lost.Refusal)
            LogRefused(logger, lost.Name, refusal);
        lost.Refusal = refusal;
    }

    [LoggerMessage(1, LogLevel.Warning, "{Disk} at {Folder} has been replaced by a blank disk. Its nodes are rebuilding their data.")]
    private static partial void LogReplaced(ILogger logger, string disk, string folder);

    [LoggerMessage(2, LogLevel.Warning, "{Disk} has not been replaced. {Reason}")]
    private static partial void LogRefused(ILogger logger, string disk, string reason);
}

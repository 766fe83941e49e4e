using Microsoft.Extensions.Logging;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Node.Expiry;

/// <summary>
/// Deletes the blobs that this process's nodes no longer have to store. The job pauses half of the time to leave capacity for user
/// requests.
/// </summary>
internal sealed class ExpiryJob(NodeMaintenanceRegistry maintainers, NetworkClock clock) : IJob
{
    public JobOptions Options { get; } = new("node_expiry");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = clock.Underlying;
        long started = time.GetTimestamp();
        await Task.WhenAll(maintainers.All.Select(maintenance => maintenance.ExpireAsync(cancellationToken)));
        if (!maintainers.All.Any(static maintenance => maintenance.HasMore))
            return StepResult.Done;
        await Task.Delay(time.GetElapsedTime(started), time, cancellationToken);
        return StepResult.More;
    }
}

/// <summary>Runs the audits at a limited rate, and wakes any node that must save a cursor or check a changed disk.</summary>
internal sealed class AuditJob(NodeMaintenanceRegistry maintainers, IGrainFactory grains, ILogger<AuditJob> logger) : IJob
{
    public JobOptions Options { get; } = new("node_audit");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public string? Progress => maintainers.All.Count(static maintenance => maintenance.IsAuditing) is > 0 and int nodes
        ? $"auditing {nodes} of {maintainers.All.Count} nodes"
        : null;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(maintainers.All.Select(async maintenance =>
        {
            if (maintenance is { Cursor: not null, Node.Stopped: false, Node.FollowingFailure: null } && maintenance.NeedsWake())
                NodeDriver.TryWakeAsync(grains, maintenance.Node, logger).Ignore();
            if (maintenance.IsAuditing)
                await maintenance.AuditAsync(cancellationToken);
        }));
        return StepResult.Done;
    }
}

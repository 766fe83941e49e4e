using Microsoft.Extensions.Logging;
using Walrus.Grains.Jobs;
using Walrus.Grains.Nodes;
using Walrus.Grains.Time;

namespace Walrus.Node.Expiry;

/// <summary>Deletes the ended blobs of this process's nodes. It pauses half of the time to leave capacity for user requests.</summary>
internal sealed class ExpiryJob(NodeUpkeeps upkeeps, NetworkClock clock) : IJob
{
    public JobOptions Options { get; } = new("node_expiry");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = clock.Underlying;
        long started = time.GetTimestamp();
        await Task.WhenAll(upkeeps.All.Select(upkeep => upkeep.ExpireAsync(cancellationToken)));
        if (!upkeeps.All.Any(static upkeep => upkeep.HasMore))
            return StepResult.Done;
        await Task.Delay(time.GetElapsedTime(started), time, cancellationToken);
        return StepResult.More;
    }
}

/// <summary>Paces the audits, and wakes any node that must save a cursor or check a changed disk.</summary>
internal sealed class AuditJob(NodeUpkeeps upkeeps, IGrainFactory grains, ILogger<AuditJob> logger) : IJob
{
    public JobOptions Options { get; } = new("node_audit");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public string? Progress => upkeeps.All.Count(static upkeep => upkeep.IsAuditing) is > 0 and int nodes
        ? $"auditing {nodes} of {upkeeps.All.Count} nodes"
        : null;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(upkeeps.All.Select(async upkeep =>
        {
            if (upkeep is { Cursor: not null, Node.Stopped: false, Node.FollowingFailure: null } && upkeep.NeedsWake())
                NodeDriver.TryWakeAsync(grains, upkeep.Node, logger).Ignore();
            if (upkeep.IsAuditing)
                await upkeep.AuditAsync(cancellationToken);
        }));
        return StepResult.Done;
    }
}

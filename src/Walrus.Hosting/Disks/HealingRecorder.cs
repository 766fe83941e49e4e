using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Jobs;
using Walrus.Grains.Nodes;
using Walrus.Node.Healing;

namespace Walrus.Hosting.Disks;

/// <summary>Records which nodes are still healing, so that the next start does not count their disks as redundancy.</summary>
internal sealed partial class HealingRecorder(ProcessDisks disks, LocalNodes nodes, NodeHealers healers, ILogger<HealingRecorder> logger)
    : IJob, IHostedService
{
    public JobOptions Options { get; } = new("disk_record");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        Record();
        return Task.FromResult(StepResult.Done);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>An operator may stop the server to replace the next disk as soon as the status shows that the last one is healed.</summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        try
        {
            Record();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotSaved(logger, error.Message);
        }

        return Task.CompletedTask;
    }

    private void Record()
    {
        foreach (LocalNode node in nodes.All)
        {
            // A node has no plan until it has compared its store with that of the last start.
            NodeRepair repair = healers.For(node).Repair;
            if (!repair.Plan.Owned.IsEmpty)
                disks.RecordHealing(node.Name, isHealing: !repair.IsComplete);
        }

        disks.Save();
    }

    [LoggerMessage(1, LogLevel.Warning, "The record of the disks cannot be saved, so the next start may count a node as healing: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string reason);
}

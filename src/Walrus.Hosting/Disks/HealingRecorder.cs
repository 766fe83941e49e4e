using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Health;
using Walrus.Grains.Jobs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Storage;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Records which nodes are still healing and how long their logs are, so that the next startup does not count their disks or older copies
/// as redundancy. It also tells the rebuilder when the operator last accepted a loss of disks.
/// </summary>
internal sealed partial class HealingRecorder(
    ProcessDisks disks, LocalNodes nodes, NodeHealers healers, BlobRebuilder rebuilder, LedgerReplica replica,
    ILogger<HealingRecorder> logger) : IJob, IHostedService
{
    private static readonly TimeSpan GrowthInterval = TimeSpan.FromMinutes(1);

    private long _growthNotedAt = Stopwatch.GetTimestamp();

    public JobOptions Options { get; } = new("disk_record");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        bool isGrowthDue = Stopwatch.GetElapsedTime(_growthNotedAt) >= GrowthInterval;
        Record(isGrowthDue);
        if (isGrowthDue)
            _growthNotedAt = Stopwatch.GetTimestamp();
        return Task.FromResult(StepResult.Done);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Saves the record, because an operator may stop the server to replace the next disk as soon as the status shows that healing is done.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        try
        {
            Record(includesGrowth: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or StorageException)
        {
            LogNotSaved(logger, error.Message);
        }

        return Task.CompletedTask;
    }

    /// <summary>
    /// Returns whether a node is missing slivers. A backlog alone does not prove this, because every node has a backlog under load and
    /// while it checks blobs that turn out to be complete.
    /// </summary>
    private static bool LacksSlivers(LocalNode node, NodeHealer healer) =>
        !healer.Repair.IsComplete
        || !healer.Repair.Cursor.Lacking.IsEmpty
        || (healer.Backlog > 0 && (node.IsDiskHung || node.DiskFailure is not null));

    private void Record(bool includesGrowth)
    {
        foreach (LocalNode node in nodes.All)
        {
            // A node has no plan until it has compared its store with the store from the previous startup.
            NodeHealer healer = healers.For(node);
            if (healer.Repair.Plan.Owned.IsEmpty)
                continue;
            disks.RecordHealing(node.Name, LacksSlivers(node, healer));
            disks.RecordCompactBlobs(replica.Read(StoredEncodings.HasCompactBlobs));
            rebuilder.DisksReplacedIn = disks.DateReplacement(healer.Repair.Cursor.Epoch);
        }

        foreach (Disk disk in disks.All)
            disk.RecordLogEnds(includesGrowth);
        disks.Save();
    }

    [LoggerMessage(1, LogLevel.Warning, "The record of the disks cannot be saved, so the next start may count a node as healing: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string reason);
}

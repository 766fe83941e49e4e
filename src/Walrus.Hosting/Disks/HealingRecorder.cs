using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Nodes;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Records how complete each node's data is, so that the server can decide whether a disk is safe to replace. Also tells
/// <c>BlobRebuilder</c> when the disks were last replaced.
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
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or StorageException)
        {
            LogNotSaved(logger, ex.Message);
        }

        return Task.CompletedTask;
    }

    /// <summary>Returns whether a node is missing slivers. Newly assigned shards are ignored.</summary>
    private bool LacksSlivers(LocalNode node, NodeHealer healer)
    {
        RepairCursor cursor = healer.Repair.Cursor;
        return (!healer.Repair.IsComplete && cursor.Incoming.IsEmpty)
            || !cursor.Lacking.IsSubsetOf(cursor.Incoming)
            || HasMissedUploads(node, healer);
    }

    /// <summary>Returns whether a node with a failing disk lacks blobs. On a working disk, a backlog only shows that it is busy.</summary>
    private bool HasMissedUploads(LocalNode node, NodeHealer healer)
    {
        if (!node.IsDiskHung && node.DiskFailure is null)
            return false;

        // The follower queues a blob before it moves its cursor, so read the cursor first.
        RepairCursor cursor = healer.Repair.Cursor;
        return healer.Backlog > 0 || NodeHealer.ListMissing(node, replica, cursor.Followed, cursor.Shards).Any();
    }

    private void Record(bool includesGrowth)
    {
        HashSet<ShardIndex> moving = [.. nodes.All.SelectMany(node => healers.For(node).Repair.Cursor.Incoming)];
        foreach (LocalNode node in nodes.All)
        {
            // Until a node has checked whether its store was replaced, its repair progress may describe the old store. That can prove
            // that the node lacks slivers, but not that it is complete.
            NodeHealer healer = healers.For(node);
            if (node.Shards.RepairedStore is not { } store || store != node.Store.StoreId)
            {
                if (HasMissedUploads(node, healer))
                    disks.RecordHealing(node.Name);
                continue;
            }

            ShardPlan plan = healer.Repair.Plan;
            int outgoing = plan.Lost.Union(plan.Old).Count(moving.Contains);
            disks.RecordNode(node.Name, new NodeCondition(store, plan.Owned.Count, outgoing, LacksSlivers(node, healer)));
            disks.RecordWeakestEncoding(replica.Read(StoredEncodings.WeakestEncoding), replica.Read(rebuilder.Needed.WeakestEncoding));
            rebuilder.DisksReplacedIn = disks.DateReplacement(healer.Repair.Cursor.Epoch);
        }

        foreach (Disk disk in disks.All)
            disk.RecordLogEnds(includesGrowth);
        disks.Save();
    }

    [LoggerMessage(1, LogLevel.Warning, "The record of the disks cannot be saved, so the next start may count a node as healing: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string reason);
}

/// <summary>The facts that determine whether a node's disks can be replaced.</summary>
/// <param name="Store">The id of the node's store when this state was read.</param>
/// <param name="Owned">The number of shards that the node owns.</param>
/// <param name="Outgoing">The number of shards that are still moving from this node to other nodes of this process.</param>
internal sealed record NodeCondition(Guid Store, int Owned, int Outgoing, bool LacksSlivers);

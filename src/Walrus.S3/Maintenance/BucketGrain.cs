using Microsoft.Extensions.Hosting;
using Orleans.Placement;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Maintains one bucket's blobs. The grain key is the bucket's id. The grain with key 0 handles snapshots, holds, and blobs that belong to
/// no bucket.
/// </summary>
[Alias("walrus.bucket"), GrainInterfaceType("Walrus.S3.Keeping.IBucketGrain")]
internal interface IBucketGrain : IGrainWithIntegerKey
{
    /// <summary>Runs a bounded amount of each due task. Returns true if it made progress, in which case more work may remain.</summary>
    [Alias("keep"), ResponseTimeout("00:10:00")]
    Task<bool> KeepAsync();
}

/// <summary>
/// Runs a bucket's tasks one at a time across the cluster, so that no quilt is paid for twice. All state is in the catalog and on the
/// ledger, so a task can be interrupted at any point, and a duplicate activation wastes money but loses no data.
/// </summary>
/// <remarks>The grain activates on the caller's silo, because only processes with the role s3 have the database and the key.</remarks>
[PreferLocalPlacement]
[WalrusGrain("bucket")]
internal sealed class BucketGrain(
    BucketTasks bucketTasks, SharedTasks sharedTasks, CatalogFence fence, S3Health health, S3Metrics metrics, LedgerReplica replica,
    NetworkClock clock, Traffic traffic, RestoreHold restore, IHostApplicationLifetime lifetime) : Grain, IBucketGrain
{
    // A failover of the database takes less time than this.
    private static readonly TimeSpan OutageGrace = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (int Count, DateTimeOffset Since, DateTimeOffset RetryAt, string? Cause)> _failures = [];
    private readonly MovePacer _pacer = new(traffic, clock);

    private long Bucket => this.GetPrimaryKeyLong();

    public async Task<bool> KeepAsync()
    {
        this.MoveIfCutOff(replica);
        fence.MoveIfOutdated(this);
        CancellationToken stopping = lifetime.ApplicationStopping;
        IEnumerable<MaintenanceTask> tasks =
            Bucket == BlobTable.NoBucket ? sharedTasks.List(_pacer, stopping) : bucketTasks.List(Bucket, _pacer, stopping);
        int done = 0;
        foreach (MaintenanceTask task in tasks.Where(task => task.RunsDuringRestore || !restore.IsOn))
            done += await RunAsync(task);
        return done > 0;
    }

    /// <summary>Clears the reported failures, because the next activation may be in another process, which reports its own.</summary>
    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        foreach (string task in _failures.Keys)
            health.RecordTask(task, Bucket, failure: null);
        if (Bucket == BlobTable.NoBucket)
            sharedTasks.HandOver();
        return Task.CompletedTask;
    }

    /// <summary>Runs a task and catches its failure, so that it does not block the other tasks.</summary>
    private async Task<int> RunAsync(MaintenanceTask work)
    {
        string task = work.Name;
        (int failures, DateTimeOffset since, DateTimeOffset retryAt, string? cause) = _failures.GetValueOrDefault(task);
        if (clock.GetUtcNow() < retryAt)
        {
            health.RecordTask(task, Bucket, cause);
            return 0;
        }

        try
        {
            int items = await Task.Run(async () =>
            {
                await fence.RequireCurrentAsync(lifetime.ApplicationStopping);
                return await work.RunAsync();
            });
            metrics.CountTask(task, "done", items);
            health.RecordTask(task, Bucket, failure: null);
            _failures.Remove(task);
            return items;
        }
        catch (Exception ex) when (!lifetime.ApplicationStopping.IsCancellationRequested)
        {
            metrics.CountTask(task, "failed", 1);
            health.LogFailure(task, Bucket, ex);

            // A failed node or database has its own alarm, and may be back long before the retry. A lock must not wait unnoticed.
            since = failures == 0 ? clock.GetUtcNow() : since;
            bool isBriefOutage = clock.GetUtcNow() - since < OutageGrace
                && (ex is LedgerBehindException || replica.Trouble is not null || health.IsDatabaseFailing);
            bool hasOwnAlarm = isBriefOutage || (failures == 0 && ex is S3Exception { LacksNodes: true });
            cause = hasOwnAlarm && task != "lock" ? null : ex.Message;
            health.RecordTask(task, Bucket, cause);
            _failures[task] = (failures + 1, since, clock.GetUtcNow() + work.RetryPause * (1 << Math.Min(failures, 3)), cause);
            return 0;
        }
    }
}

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
    BucketTasks bucketTasks, SharedTasks sharedTasks, CatalogDatabase catalog, CatalogFence fence, S3Health health, S3Metrics metrics,
    LedgerReplica replica, NetworkClock clock, Traffic traffic, RestoreHold restore, IHostApplicationLifetime lifetime)
    : Grain, IBucketGrain
{
    // A failover of the database takes less time than this.
    private static readonly TimeSpan OutageGrace = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan OutagePause = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, Failure> _failures = [];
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
        if (_failures.GetValueOrDefault(task) is { } earlier && clock.GetUtcNow() < earlier.RetryAt)
        {
            health.RecordTask(task, Bucket, earlier.Cause);
            return 0;
        }

        long databaseFailures = catalog.Failures;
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

            // The count shows a failure of the database even if another request has succeeded since.
            bool isOutage = catalog.Failures != databaseFailures || health.IsDatabaseFailing
                || ex is LedgerBehindException || replica.Trouble is not null;
            Failure failure = _failures[task] = Assess(work, ex, isOutage);
            health.RecordTask(task, Bucket, failure.Cause);
            return 0;
        }
    }

    /// <summary>Decides when a failed task runs again, and whether <c>/health</c> reports it until then.</summary>
    private Failure Assess(MaintenanceTask work, Exception exception, bool isOutage)
    {
        DateTimeOffset now = clock.GetUtcNow();
        Failure earlier = _failures.GetValueOrDefault(work.Name) ?? new Failure(Count: 0, Since: now, RetryAt: now, Cause: null);
        bool isBriefOutage = isOutage && now - earlier.Since < OutageGrace;

        // A failed node or database has its own alarm, and may be back long before the retry. A lock must not wait unnoticed.
        bool hasOwnAlarm = isBriefOutage || (earlier.Count == 0 && exception is S3Exception { LacksNodes: true });
        string? cause = hasOwnAlarm && work.Name != "lock" ? null : exception.Message;
        if (isBriefOutage)
            return earlier with { RetryAt = now + OutagePause, Cause = cause };
        TimeSpan pause = work.RetryPause * (1 << Math.Min(earlier.Count, 3));
        return earlier with { Count = earlier.Count + 1, RetryAt = now + pause, Cause = cause };
    }

    /// <summary>The failures of a task in a row. Those of a brief outage do not count, and are retried soon.</summary>
    /// <param name="Cause">What <c>/health</c> reports, or null.</param>
    private sealed record Failure(int Count, DateTimeOffset Since, DateTimeOffset RetryAt, string? Cause);
}

using Microsoft.Extensions.Hosting;
using Orleans.Placement;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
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
    FilePacker packer, ObjectMaintenance objects, VersionLocker locks, Reconciler reconciler, CatalogSnapshots snapshots,
    CatalogFence fence, ErasedSnapshots erased, BackupHolds holds, DiskRelief relief, S3Health health, S3Metrics metrics,
    LedgerReplica replica, NetworkClock clock, SharingCheck sharing, BucketConverter converter, BlobMerger merger, BlobDeleter deleter,
    Traffic traffic, BlobRewriter rewriter, StoreBudget budget, UnneededBlobs unneeded, IHostApplicationLifetime lifetime)
    : Grain, IBucketGrain
{
    // Retries are delayed because an upload that fails to reach a quorum still pays for its registration. The delay doubles up to three
    // times.
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, (int Count, DateTimeOffset RetryAt, string? Cause)> _failures = [];
    private readonly MovePacer _pacer = new(traffic, clock);

    private long Bucket => this.GetPrimaryKeyLong();

    public async Task<bool> KeepAsync()
    {
        this.MoveIfCutOff(replica);
        fence.MoveIfOutdated(this);
        long bucket = Bucket;
        CancellationToken stopping = lifetime.ApplicationStopping;
        int done = 0;
        if (bucket == BlobTable.NoBucket)
        {
            done += await RunAsync("hold", () => holds.EndDueAsync(stopping), TimeSpan.Zero);
            done += await RunAsync("relieve", () => relief.RelieveAsync(stopping), RetryPause);
            done += await RunAsync("share", () => _pacer.RunAsync(() => sharing.StepAsync(stopping)), TimeSpan.Zero);
            done += await RunAsync("rewrite", () => _pacer.RunAsync(() => rewriter.RewriteIfShortAsync(stopping)), RetryPause);
            int packed = await RunAsync("pack", () => packer.PackBeforeSnapshotAsync(stopping), RetryPause);
            done += packed;
            if (packed == 0 || !budget.HasManyWaitingFiles)
                done += await RunAsync("snapshot", async () => await TakeSnapshotIfDueAsync(stopping) ? 1 : 0, RetryPause);
            done += await RunAsync("check", () => erased.CheckIfDueAsync(stopping), RetryPause);
            return done + await RunAsync("sweep", () => reconciler.SweepAsync(stopping), TimeSpan.Zero) > 0;
        }

        done += await RunAsync("lock", () => locks.SecureDueAsync(bucket, stopping), RetryPause);
        done += await RunAsync("walk", () => objects.WalkAsync(bucket, stopping), RetryPause);
        done += await RunAsync("pack", () => packer.PackAsync(bucket, stopping), RetryPause);
        done += await RunAsync("purge", () => rewriter.PurgeAsync(bucket, stopping), RetryPause);
        done += await RunAsync("rewrite", () => rewriter.RewriteAsync(bucket, stopping), RetryPause);
        done += await RunAsync("convert", () => _pacer.RunAsync(() => converter.ConvertAsync(bucket, stopping)), RetryPause);
        done += await RunAsync("merge", () => _pacer.RunAsync(() => merger.MergeAsync(bucket, stopping)), RetryPause);
        return done + await RunAsync("delete", () => deleter.DeleteAsync(bucket, stopping), TimeSpan.Zero) > 0;
    }

    /// <summary>Clears the reported failures, because the next activation may be in another process, which reports its own.</summary>
    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        foreach (string task in _failures.Keys)
            health.RecordTask(task, Bucket, failure: null);
        if (Bucket == BlobTable.NoBucket)
            relief.HandOver();
        return Task.CompletedTask;
    }

    private async Task<bool> TakeSnapshotIfDueAsync(CancellationToken stopping) =>
        await snapshots.TakeIfDueAsync(stopping) || (await unneeded.AwaitSnapshotAsync() && await snapshots.TakeIfChangedAsync(stopping));

    /// <summary>Runs a task and catches its failure, so that it does not block the other tasks.</summary>
    private async Task<int> RunAsync(string task, Func<Task<int>> run, TimeSpan retryPause)
    {
        (int failures, DateTimeOffset retryAt, string? cause) = _failures.GetValueOrDefault(task);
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
                return await run();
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

            // A node that fails during a move has its own alarm, and may be back long before the retry. A lock must not wait unnoticed.
            cause = failures == 0 && task != "lock" && ex is S3Exception { LacksNodes: true } ? null : ex.Message;
            health.RecordTask(task, Bucket, cause);
            _failures[task] = (failures + 1, clock.GetUtcNow() + retryPause * (1 << Math.Min(failures, 3)), cause);
            return 0;
        }
    }
}

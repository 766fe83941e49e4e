using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>A task that a <see cref="BucketGrain"/> runs. Each needs a row in docs/internals/s3.md.</summary>
/// <param name="RunAsync">Does a bounded amount of the work that is due, and returns the number of items done.</param>
internal sealed record MaintenanceTask(string Name, Func<Task<int>> RunAsync)
{
    /// <summary>
    /// The pause after a failure, which doubles up to three times. It exists because an upload that fails to reach a quorum still pays for
    /// its registration.
    /// </summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Whether new writes need the task. The others read old blobs or let something expire, so they wait for a restore.</summary>
    public bool RunsDuringRestore { get; init; }
}

/// <summary>The tasks of one bucket, in the order in which they run.</summary>
internal sealed class BucketTasks(
    VersionLocker locks, ObjectMaintenance objects, FilePacker packer, BlobRewriter rewriter, BucketConverter converter, BlobMerger merger,
    BlobDeleter deleter)
{
    public IEnumerable<MaintenanceTask> List(long bucket, MovePacer pacer, CancellationToken stopping) =>
    [
        new("lock", () => locks.SecureDueAsync(bucket, stopping)) { RunsDuringRestore = true },
        new("walk", () => objects.WalkAsync(bucket, stopping)),
        new("pack", () => packer.PackAsync(bucket, stopping)) { RunsDuringRestore = true },
        new("purge", () => rewriter.PurgeAsync(bucket, stopping)),
        new("rewrite", () => rewriter.RewriteAsync(bucket, stopping)),
        new("convert", () => pacer.RunAsync(() => converter.ConvertAsync(bucket, stopping))),
        new("merge", () => pacer.RunAsync(() => merger.MergeAsync(bucket, stopping))),
        new("delete", () => deleter.DeleteAsync(bucket, stopping)) { RetryPause = TimeSpan.Zero, RunsDuringRestore = true },
    ];
}

/// <summary>The tasks that belong to no single bucket, in the order in which they run.</summary>
internal sealed class SharedTasks(
    BackupHolds holds, DiskRelief relief, SharingCheck sharing, BlobRewriter rewriter, FilePacker packer, StoreBudget budget,
    CatalogSnapshots snapshots, UnneededBlobs unneeded, ErasedSnapshots erased, Reconciler reconciler, ExpiredKeys keys)
{
    /// <summary>Run each task before taking the next, because the snapshot depends on the result of the packing.</summary>
    public IEnumerable<MaintenanceTask> List(MovePacer pacer, CancellationToken stopping)
    {
        int packed = 0;
        yield return new("hold", () => holds.EndDueAsync(stopping)) { RetryPause = TimeSpan.Zero };
        yield return new("expire", () => keys.DeleteDueAsync(stopping));
        yield return new("relieve", () => relief.RelieveAsync(stopping));
        yield return new("share", () => pacer.RunAsync(() => sharing.StepAsync(stopping))) { RetryPause = TimeSpan.Zero };
        yield return new("rewrite", () => pacer.RunAsync(() => rewriter.RewriteIfShortAsync(stopping)));
        yield return new("pack", async () => packed = await packer.PackBeforeSnapshotAsync(stopping)) { RunsDuringRestore = true };
        if (packed == 0 || !budget.HasManyWaitingFiles)
            yield return new("snapshot", async () => await TakeSnapshotIfDueAsync(stopping) ? 1 : 0) { RunsDuringRestore = true };
        yield return new("check", () => erased.CheckIfDueAsync(stopping));
        yield return new("sweep", () => reconciler.SweepAsync(stopping)) { RetryPause = TimeSpan.Zero };
    }

    /// <summary>Ends what this process reports, because the next round may run in another.</summary>
    public void HandOver() => relief.HandOver();

    private async Task<bool> TakeSnapshotIfDueAsync(CancellationToken stopping) =>
        await snapshots.TakeIfDueAsync(stopping) || (await unneeded.AwaitSnapshotAsync() && await snapshots.TakeIfChangedAsync(stopping));
}

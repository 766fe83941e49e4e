using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Placement;
using Walrus.Grains.Time;
using Walrus.S3.Extents;

namespace Walrus.S3.Keeping;

/// <summary>The keeper of one bucket's blobs; the key is the bucket's id. Key 0 keeps the snapshots, and the blobs that no bucket claims.</summary>
[Alias("walrus.bucket")]
internal interface IBucketGrain : IGrainWithIntegerKey
{
    /// <summary>Does a bounded amount of each chore that is due. Returns whether it got anything done, in which case more may be left.</summary>
    [Alias("keep"), ResponseTimeout("00:10:00")]
    Task<bool> KeepAsync();
}

/// <summary>
/// Runs a bucket's chores one at a time in the whole cluster, so that no quilt or extension is paid for twice. All state is in the database and
/// on the ledger: a chore may be cut short anywhere, and a second activation wastes money but loses nothing.
/// </summary>
/// <remarks>It activates at its caller, because only processes with the role s3 have the database and the key.</remarks>
[PreferLocalPlacement]
internal sealed partial class BucketGrain(
    BucketKeeper keeper, AccountKeeper account, NameSnapshots snapshots, S3Metrics metrics, NetworkClock clock, IHostApplicationLifetime lifetime,
    ILogger<BucketGrain> logger) : Grain, IBucketGrain
{
    // A store that finds no quorum has paid for its registration all the same. The pause doubles up to three times.
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, (int Count, DateTimeOffset RetryAt)> _failures = [];

    public async Task<bool> KeepAsync()
    {
        long bucket = this.GetPrimaryKeyLong();
        CancellationToken stopping = lifetime.ApplicationStopping;
        int done = await RunAsync("prolong", () => keeper.ProlongAsync(bucket, stopping), TimeSpan.Zero);
        if (bucket == BlobTable.NoBucket)
        {
            done += await RunAsync("snapshot", async () => await snapshots.TakeIfDueAsync(stopping) ? 1 : 0, RetryPause);
            return done + await RunAsync("sweep", () => account.SweepAsync(stopping), TimeSpan.Zero) > 0;
        }

        done += await RunAsync("pack", () => keeper.PackAsync(bucket, stopping), RetryPause);
        done += await RunAsync("rewrite", () => keeper.RewriteAsync(bucket, stopping), RetryPause);
        return done + await RunAsync("delete", () => keeper.DeleteAsync(bucket, stopping), TimeSpan.Zero) > 0;
    }

    /// <summary>A chore that fails does not hold up the others.</summary>
    private async Task<int> RunAsync(string chore, Func<Task<int>> run, TimeSpan retryPause)
    {
        (int failures, DateTimeOffset retryAt) = _failures.GetValueOrDefault(chore);
        if (clock.GetUtcNow() < retryAt)
            return 0;

        try
        {
            int items = await Task.Run(async () =>
            {
                await snapshots.RequireCurrentAsync(lifetime.ApplicationStopping);
                return await run();
            });
            metrics.CountChore(chore, "done", items);
            _failures.Remove(chore);
            return items;
        }
        catch (Exception failure) when (!lifetime.ApplicationStopping.IsCancellationRequested)
        {
            metrics.CountChore(chore, "failed", 1);
            if (failures == 0)
                LogFailure(chore, this.GetPrimaryKeyLong(), failure.Message);
            _failures[chore] = (failures + 1, clock.GetUtcNow() + retryPause * (1 << Math.Min(failures, 3)));
            return 0;
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "The S3 chore '{Chore}' of keeper {Keeper} failed and will be repeated: {Cause}")]
    private partial void LogFailure(string chore, long keeper, string cause);
}

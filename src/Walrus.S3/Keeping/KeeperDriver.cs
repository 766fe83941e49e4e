using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.S3.Extents;
using Walrus.S3.Names;

namespace Walrus.S3.Keeping;

/// <summary>Wakes the keepers that have work: every few seconds, and after each step of the development clock. Every S3 process runs one.</summary>
internal sealed partial class KeeperDriver(
    IServiceProvider services, ISqlEngine engine, BlobAccount account, IGrainFactory grains, LedgerReplica replica, NetworkClock clock, ILogger<KeeperDriver> logger)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private string? _trouble;

    /// <summary>Returns when no keeper can do any more at the present time.</summary>
    public async Task SettleAsync(CancellationToken cancellationToken)
    {
        // A server on which S3 is never used creates neither the database nor the keepers.
        if (!engine.MayExist && !account.WasUsed)
            return;

        try
        {
            await services.GetRequiredService<NameSnapshots>().RequireCurrentAsync(cancellationToken);
            for (bool hasWorked = true; hasWorked;)
            {
                hasWorked = false;

                // The snapshot comes last, so that it has the work of the others.
                foreach (long bucket in (await services.GetRequiredService<BucketKeeper>().FindBusyBucketsAsync()).Union([BlobTable.NoBucket]).OrderDescending())
                    hasWorked |= await grains.GetGrain<IBucketGrain>(bucket).KeepAsync().WaitAsync(cancellationToken);
                await MeasureAsync();
            }

            _trouble = null;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            services.GetRequiredService<S3Metrics>().CountChore("start", "failed", 1);
            if (Interlocked.Exchange(ref _trouble, failure.Message) != failure.Message)
                LogFailure(failure.Message);
        }
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        services.GetRequiredService<ClockDriver>().AfterStep = SettleAsync;
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitForPositionAsync(1, stoppingToken);
        using PeriodicTimer timer = new(account.EpochDuration < Period ? account.EpochDuration : Period, clock.Underlying);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            await SettleAsync(stoppingToken).WaitAsync(stoppingToken);
    }

    private async Task MeasureAsync()
    {
        (long units, long waiting, TimeSpan unsaved) = await services.GetRequiredService<NameDatabase>().ReadAsync(async db => (
            await db.CountUnitsAsync(),
            await db.NumberAsync("SELECT count(*) FROM extent WHERE blob IS NULL"),
            await MeasureUnsavedAsync(db)));
        services.GetRequiredService<S3Metrics>().RecordAccount(account.EpochsCovered(units) ?? double.PositiveInfinity, account.EpochDuration, unsaved, waiting);
    }

    private async Task<TimeSpan> MeasureUnsavedAsync(SqlSession db) => await SnapshotState.ReadAsync(db) switch
    {
        { HasChanges: false } => TimeSpan.Zero,
        { Taken: { } taken } => db.Now - taken,

        // No snapshot has succeeded yet. Buckets carry the machine's time, not the network's.
        _ => (await db.QueryAsync("SELECT created FROM bucket", row => clock.Underlying.GetUtcNow() - row.GetTime(0))).DefaultIfEmpty().Max(),
    };

    [LoggerMessage(1, LogLevel.Warning, "The S3 keepers cannot work: {Cause}")]
    private partial void LogFailure(string cause);
}

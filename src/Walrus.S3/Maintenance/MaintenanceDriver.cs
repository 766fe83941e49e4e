using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.GrainDirectory;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Wakes the grains of buckets that have pending work, every few seconds and after each step of the development clock. It also takes a
/// final snapshot at shutdown. This service runs in every S3 process.
/// </summary>
internal sealed partial class MaintenanceDriver(
    IServiceProvider services, S3Setup setup, ISqlEngine engine, BlobAccount account, IGrainFactory grains, LedgerReplica replica,
    NetworkClock clock, ILogger<MaintenanceDriver> logger, IGrainDirectoryCache? addresses = null) : IJob, IHostedLifecycleService
{
    private const string TaskName = "start";
    private const int MaxSlowBuckets = 4;

    private static readonly TimeSpan MaxPeriod = TimeSpan.FromSeconds(10), StopTimeout = TimeSpan.FromSeconds(7);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5), CleanupTimeout = TimeSpan.FromSeconds(30);

    // The last call to each bucket that a periodic round stopped waiting for.
    private readonly Dictionary<long, Task<bool>> _slow = [];

    // A round starts after this bucket, so that the same slow buckets cannot occupy all slots.
    private long _lastSlow = long.MaxValue;

    private bool _hasStarted;

    public JobOptions Options { get; } =
        new("s3_maintenance") { RunsAfterClockStep = true, MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    public TimeSpan Period => PeriodFor(account.EpochDuration);

    // A server on which S3 is never used creates neither the database nor the services below.
    private bool IsInUse => engine.MayExist || account.WasUsed;

    private CatalogSnapshots Snapshots => services.GetRequiredService<CatalogSnapshots>();

    private CatalogFence Fence => services.GetRequiredService<CatalogFence>();

    private S3Health Health => services.GetRequiredService<S3Health>();

    public static TimeSpan PeriodFor(TimeSpan epoch) => epoch < MaxPeriod ? epoch : MaxPeriod;

    /// <summary>Runs one round without waiting for slow buckets, so that they do not delay snapshots or other buckets.</summary>
    public Task<StepResult> StepAsync(CancellationToken cancellationToken) => StepAsync(KeepBrieflyAsync, cancellationToken);

    /// <summary>Runs one round and waits for every bucket.</summary>
    public Task<StepResult> SettleAsync(CancellationToken cancellationToken) => StepAsync(KeepAsync, cancellationToken);

    public bool IsOutage(Exception failure) => failure is S3Exception;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _hasStarted = true;
        if (clock.IsCalendar)
            services.GetService<ClockDriver>()?.StopsAtMidnight = HasLifecycleWorkAsync;
        return Task.CompletedTask;

        async Task<bool> HasLifecycleWorkAsync() =>
            IsInUse && (await services.GetRequiredService<CatalogDatabase>().QueryAsync(BucketTable.ListWalkedBucketsAsync)).Count > 0;
    }

    /// <summary>
    /// Checks the database, so that /health reports a lost database before the process is ready. The check reports its own failures, and an
    /// unresponsive database or ledger delays startup only briefly. After a restore, the process also cleans up before it is ready.
    /// </summary>
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        Task check = CheckDatabaseAsync(cancellationToken);
        await check.WaitAsync(CheckTimeout, clock.Underlying, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The periodic rounds repeat whatever fails here, and report it.
        TimeSpan patience = check.IsCompleted ? CleanupTimeout : TimeSpan.Zero;
        await CleanUpAfterRestoreAsync(check).WaitAsync(patience, clock.Underlying, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Takes a final snapshot. By now, S3's listener has closed, but the nodes of this process are still running.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        // The host also stops services that it never started. A process that was refused must not open the catalog, and so migrate it.
        if (!_hasStarted || !setup.SavesAtStop || !engine.MayExist || replica.Position == 0)
            return;

        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        CancellationToken abandoned = abandon.Token;
        try
        {
            // SQLite calls complete synchronously, so the work must run on another thread for the timeout to apply.
            Task saving = Task.Run(() => SaveAsync(abandoned), abandoned);
            await saving.WaitAsync(StopTimeout, clock.Underlying, cancellationToken);
        }
        catch (Exception exception)
        {
            await abandon.CancelAsync();
            LogUnsaved(exception.Message);
        }
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        await services.GetRequiredService<CalendarMonitor>().SaveAsync(cancellationToken);
        await Snapshots.TakeIfChangedAsync(cancellationToken);
    }

    private async Task CheckDatabaseAsync(CancellationToken cancellationToken)
    {
        await replica.WaitForPositionAsync(1, cancellationToken);
        if (!account.WasUsed)
            return;

        await Fence.RequireCurrentAsync(cancellationToken);
        if (setup.LastRestore is not null)
            await services.GetRequiredService<ErasedSnapshots>().RecordLedgerRestoreAsync(cancellationToken);
    }

    /// <summary>The nodes report erased blobs as unreadable within seconds, so this cannot wait for the first periodic round.</summary>
    private async Task CleanUpAfterRestoreAsync(Task check)
    {
        await check;
        if (account.WasUsed && await services.GetRequiredService<ErasedSnapshots>().IsUrgentAsync())
            await KeepAsync(BlobTable.NoBucket);
    }

    private async Task<StepResult> StepAsync(Func<long, Task<bool>> keep, CancellationToken cancellationToken)
    {
        if (!IsInUse)
            return StepResult.Done;

        try
        {
            bool hasWorked = await RunRoundAsync(keep, cancellationToken).WaitAsync(cancellationToken);
            Health.RecordTask(TaskName, BlobTable.NoBucket, failure: null);
            return hasWorked ? StepResult.More : StepResult.Done;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            services.GetRequiredService<S3Metrics>().CountTask(TaskName, "failed", 1);

            // The catalog reports its own failures.
            Health.RecordTask(TaskName, BlobTable.NoBucket, ex is S3Exception ? null : ex.Message);
            throw;
        }
    }

    /// <summary>Runs one round. The snapshot is taken last, so that it includes the results of the other tasks.</summary>
    private async Task<bool> RunRoundAsync(Func<long, Task<bool>> keep, CancellationToken cancellationToken)
    {
        await Fence.RequireCurrentAsync(cancellationToken);
        List<long> busy = await services.GetRequiredService<BlobMaintenance>().FindBusyBucketsAsync();
        busy.AddRange(await services.GetRequiredService<ObjectMaintenance>().FindBusyBucketsAsync());
        busy.AddRange(await services.GetRequiredService<BucketConverter>().FindBusyBucketsAsync());
        busy.AddRange(await services.GetRequiredService<BlobMerger>().FindBusyBucketsAsync(cancellationToken));
        long[] buckets =
            [.. busy.Except([BlobTable.NoBucket]).OrderDescending().OrderBy(bucket => bucket >= _lastSlow), BlobTable.NoBucket];
        Health.ForgetTasksExcept(buckets);
        bool hasWorked = false;
        foreach (long bucket in buckets)
            hasWorked |= await keep(bucket).WaitAsync(cancellationToken);
        await Health.MeasureAsync();
        await services.GetRequiredService<BackupRuns>().EndDueAsync(cancellationToken);
        await services.GetRequiredService<BackupMonitor>().MeasureAsync();
        await services.GetRequiredService<ColumnStores>().ReportAsync(cancellationToken);
        await services.GetRequiredService<CalendarMonitor>().SaveIfDueAsync(cancellationToken);

        // Any commit after a pause returns the database's free pages.
        if (engine is SqliteEngine { FreePages.AreDue: true })
            await services.GetRequiredService<CatalogDatabase>().WriteAsync(static _ => { }, cancellationToken);
        return hasWorked;
    }

    private Task<bool> KeepAsync(long bucket) => grains.GetGrain<IBucketGrain>(bucket).ForgetAddress(addresses).KeepAsync();

    private async Task<bool> KeepBrieflyAsync(long bucket)
    {
        // A task reports its own failures. A call that has timed out or was lost is simply made again.
        foreach ((long done, Task<bool> ended) in _slow.Where(static slow => slow.Value.IsCompleted).ToList())
        {
            _slow.Remove(done);
            ended.Ignore();
        }

        if (_slow.ContainsKey(bucket) || (_slow.Count >= MaxSlowBuckets && bucket != BlobTable.NoBucket))
            return false;

        Task<bool> call = KeepAsync(bucket);
        await ((Task)call.WaitAsync(CheckTimeout, clock.Underlying)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (call.IsCompleted)
            return await call;
        _slow[bucket] = call;
        _lastSlow = bucket == BlobTable.NoBucket ? _lastSlow : bucket;
        return false;
    }

    [LoggerMessage(1, LogLevel.Warning, "S3 stops without a last snapshot, so only its database has the latest changes: {Cause}")]
    private partial void LogUnsaved(string cause);
}

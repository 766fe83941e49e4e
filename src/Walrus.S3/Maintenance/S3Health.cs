using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;

namespace Walrus.S3.Maintenance;

/// <summary>Measures the state of the buckets for metrics and for <c>/health</c>.</summary>
internal sealed partial class S3Health(
    CatalogDatabase catalog, StoreBudget budget, BlobAccount account, S3Metrics metrics, NetworkClock clock,
    HealthRegistry registry, S3Outlook outlook, AccountRefill refill, BlobRewriter rewriter, BucketMonitor buckets,
    KeyMonitor keys, ILogger<S3Health> logger)
{
    // The warning starts two weeks before uploads are rejected.
    private static readonly TimeSpan FundsWarning = 2 * StoreBudget.FundedTime;

    private readonly ConcurrentDictionary<(string Task, long Bucket), string> _failures = [];

    public bool IsDatabaseFailing =>
        (registry.FindReason(Problems.S3DatabaseDown) ?? registry.FindReason(Problems.S3DatabaseReadOnly)) is not null;

    /// <summary>Records the result of a task. <paramref name="failure"/> is null if it succeeded.</summary>
    public void RecordTask(string task, long bucket, string? failure)
    {
        if (failure is null)
            _failures.TryRemove((task, bucket), out _);
        else
            _failures[(task, bucket)] = failure;
        ReportFailures();
    }

    /// <summary>Logs the stack trace of an exception that a grain has caught, unless the task has just failed in the same way.</summary>
    public void LogFailure(string task, long bucket, Exception failure)
    {
        if (_failures.GetValueOrDefault((task, bucket)) != failure.Message)
            LogFailed(task, failure);
    }

    /// <summary>Clears the task failures of buckets that no longer have any work.</summary>
    public void ForgetTasksExcept(IReadOnlyCollection<long> busyBuckets)
    {
        foreach ((string Task, long Bucket) stale in _failures.Keys.Where(key => !busyBuckets.Contains(key.Bucket)))
            RecordTask(stale.Task, stale.Bucket, failure: null);
    }

    public async Task MeasureAsync()
    {
        BucketUsage usage = await budget.MeasureAsync();
        (SnapshotState state, TimeSpan unsaved) = await catalog.ReadAsync(MeasureUnsavedAsync);
        bool isInUse = state.HasChanges || state.Head is not null;
        outlook.Usage = isInUse ? usage : null;
        await buckets.MeasureAsync();
        ulong wanted = budget.BalanceFor(FundsWarning);
        bool lacksFunds = isInUse && !await account.TopUpAsync(wanted);

        double funded = account.EpochsCovered(usage.Units) ?? double.PositiveInfinity;
        metrics.RecordAccount(funded, account.EpochDuration, unsaved, usage.PendingFiles);
        registry.Report(Problems.S3ObjectsLost, await DescribeLossAsync(usage.LostBlobs));
        registry.Report(Problems.S3FundsLow, !lacksFunds ? null
            : $"The S3 account cannot keep its objects for {FundsWarning.Days} more days, and stores stop at "
            + $"{StoreBudget.FundedTime.Days}. {refill.Obstacle} Fund it: {account.FundingCommand}".TrimStart());
        registry.Report(Problems.S3NetworkFull, isInUse ? await DescribeFullNetworkAsync() : null);
        await keys.MeasureAsync();
    }

    private async Task<string?> DescribeLossAsync(long lostBlobs)
    {
        List<string> losses = [];
        if (lostBlobs > 0)
            losses.Add($"The ledger lacks {lostBlobs} of the blobs that S3 objects need. 'walrus s3 verify' lists their keys.");
        if ((await catalog.ReadAsync(DroppedLocks.ListAsync)).Exists(account.Holds))
            losses.Add("The restored names lack versions that were locked in compliance mode. 'walrus s3 restore --locked' adds them.");
        return losses is [] ? null : string.Join(' ', losses);
    }

    private async Task<string?> DescribeFullNetworkAsync()
    {
        Shortage? shortage = budget.Refusal ?? budget.MissingReserve;

        // Report no shortage if unused blobs can be deleted, because the next upload triggers that. Deleting them may need space for a
        // snapshot.
        if (shortage is null || (budget.CanSave && await catalog.QueryAsync(DeletableBlobs.HasReleasedBlobAsync)))
            return null;
        return budget.Explain(shortage, await rewriter.ExplainWasteAsync(shortage, CancellationToken.None));
    }

    private void ReportFailures() => registry.Report(
        Problems.S3MaintenanceFailing,
        _failures.Select(static failure => $"The S3 task '{failure.Key.Task}' failed and will be retried: {failure.Value}")
            .FirstOrDefault());

    private async Task<(SnapshotState, TimeSpan)> MeasureUnsavedAsync(SqlSession db)
    {
        SnapshotState state = await SnapshotState.ReadAsync(db);
        if (!state.HasChanges)
            return (state, TimeSpan.Zero);
        if (state.Taken is { } taken)
            return (state, db.Now - taken);

        // No snapshot has succeeded yet. Bucket timestamps use the calendar rather than the network's clock.
        DateTimeOffset now = clock.Calendar.GetUtcNow();
        return (state, (await db.ListBucketsAsync()).Select(bucket => now - bucket.Created).DefaultIfEmpty().Max());
    }

    // The level is Information, because the health registry already logs a one-line warning.
    [LoggerMessage(1, LogLevel.Information, "The S3 task '{Task}' failed.")]
    private partial void LogFailed(string task, Exception failure);
}

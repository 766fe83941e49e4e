using Microsoft.Extensions.Logging;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>The progress of the sweep. An audit reads the catalog's rows first, and then the account's objects.</summary>
internal sealed class SweepProgress
{
    public EventCursor? Events { get; set; }

    /// <summary>The last row that was audited, or null when all rows have been audited.</summary>
    public long? Row { get; set; } = 0;

    public byte[]? Object { get; set; }

    /// <summary>The number of audits, including the current one, that run at full speed because events were missed.</summary>
    public int UrgentAudits { get; set; }
}

/// <summary>
/// Keeps the catalog consistent with the ledger. Each sweep processes the ledger's new events and audits the next few pages of blobs. The
/// audit runs faster when the events do not cover all changes, such as after the catalog or the ledger is restored.
/// </summary>
internal sealed partial class Reconciler(
    CatalogDatabase catalog, ProgressTable saved, BlobAccount account, AccountEvents events, BlobComparison comparison,
    SnapshotRetention retention, BlobDeleter deleter, SpareSpace spare, NetworkClock clock, ILogger<Reconciler> logger)
{
    private const int MaxEventPages = 100, UrgentAuditPages = 10, MaxAuditPages = 100;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5), BusyPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AuditTime = TimeSpan.FromDays(7), RowRetention = TimeSpan.FromDays(1);

    // Purges are delayed so that later deletions from the same quilt can share one rewrite. The delay leaves the rest of the day for
    // retries.
    private static readonly TimeSpan PurgeDelay = TimeSpan.FromHours(6);

    private (DateTimeOffset Time, Epoch Epoch, long Failures) _due;

    public int PageSize { get; set; } = 1000;

    // Blobs are renewed halfway through their lifetime, so an error that is found within a quarter of that lifetime is harmless.
    private uint SafeEpochs => Math.Max(account.MaxEpochs / 4, 1);

    /// <summary>Runs one sweep, and returns the number of blobs and reservations that were corrected or deleted.</summary>
    public async Task<int> SweepAsync(CancellationToken cancellationToken)
    {
        // With short epochs, a snapshot must be found before it expires. After a failure, the database may have been replaced.
        long failures = catalog.Failures;
        if (clock.GetUtcNow() < _due.Time && account.Epoch < _due.Epoch && failures == _due.Failures)
            return 0;

        // This throws if the catalog is outdated, because the blobs of any objects missing from the catalog would appear to be
        // unreferenced.
        await retention.KeepAsync(SnapshotRetention.Period, cancellationToken);
        (SweepProgress? progress, long stamp) = await saved.ReadAsync<SweepProgress>(BlobTable.NoBucket);
        progress ??= new SweepProgress();
        ulong end = events.End;
        int corrected = await FollowEventsAsync(progress, end, cancellationToken);
        corrected += await comparison.CorrectRowsAsync(await catalog.QueryAsync(db => db.FindLostBlobsAsync(PageSize)), cancellationToken);
        corrected += await AuditAsync(progress, cancellationToken);
        await saved.SaveAsync(BlobTable.NoBucket, stamp, progress, cancellationToken);

        int exposed = await catalog.WriteAsync(TidyRowsAsync, cancellationToken);
        int deleted = await deleter.DeleteAsync(BlobTable.NoBucket, cancellationToken);
        int destroyed = await spare.TidyAsync(cancellationToken);

        bool isBehind = progress.UrgentAudits > 0 || progress.Events!.Next < end;
        bool hasMore = exposed == PageSize || deleted >= BlobDeleter.MaxDeletions || destroyed > 0;
        _due = (clock.GetUtcNow() + (isBehind || hasMore ? BusyPeriod : Period), account.Epoch.Plus(SafeEpochs), failures);
        return corrected + deleted + destroyed;
    }

    private async Task<int> FollowEventsAsync(SweepProgress progress, ulong end, CancellationToken cancellationToken)
    {
        if (progress.Events is null || !await events.IsValidAsync(progress.Events, cancellationToken))
            await SkipEventsAsync(progress, cancellationToken);

        int corrected = 0;
        for (int pages = 0; pages < MaxEventPages && progress.Events!.Next < end; pages++)
        {
            if (await events.ReadPageAsync(progress.Events, cancellationToken) is not { } page)
            {
                await SkipEventsAsync(progress, cancellationToken);
                break;
            }

            corrected += await comparison.CompareAsync(page.Objects, cancellationToken);
            progress.Events = page.Next;
        }

        return corrected;
    }

    /// <summary>
    /// Skips missing events and schedules an urgent audit. A running audit finishes first, so that repeated gaps cannot starve its last
    /// pages.
    /// </summary>
    private async Task SkipEventsAsync(SweepProgress progress, CancellationToken cancellationToken)
    {
        if (progress.Events is { } lost)
            LogGap(lost.Next);
        progress.Events = await events.FindEndAsync(cancellationToken);
        progress.UrgentAudits = progress.Row == 0 ? 1 : 2;
    }

    /// <summary>
    /// Audits the next pages. Only full pages count against the limit, so a small catalog is audited completely in every sweep.
    /// </summary>
    private async Task<int> AuditAsync(SweepProgress progress, CancellationToken cancellationToken)
    {
        int corrected = 0;
        int pages = progress.UrgentAudits > 0 ? UrgentAuditPages : await CountRoutinePagesAsync();
        while (pages > 0 && progress.Row is { } after)
        {
            List<BlobRow> rows = await catalog.QueryAsync(db => db.ScanBlobsAsync(after, PageSize));
            corrected += await comparison.CorrectRowsAsync(rows, cancellationToken);
            progress.Row = rows.Count == PageSize ? rows[^1].Id : null;
            pages -= rows.Count / PageSize;
        }

        for (; pages > 0; pages--)
        {
            LedgerObject[] objects = account.ListObjects(progress.Object is { } id ? BcsFormat.FromBytes<ObjectId>(id) : null, PageSize);
            await comparison.FindStraysAsync(objects, cancellationToken);
            if (objects.Length < PageSize)
            {
                if (progress.UrgentAudits == 1)
                    await catalog.WriteAsync(DroppedLocks.EndSearchAsync, cancellationToken);
                (progress.Row, progress.Object) = (0, null);
                progress.UrgentAudits = Math.Max(progress.UrgentAudits - 1, 0);
                break;
            }

            progress.Object = BcsFormat.ToBytes(objects[^1].Id);
        }

        return corrected;
    }

    private async Task<int> CountRoutinePagesAsync()
    {
        double allPages = 2.0 * await catalog.QueryAsync(UsageTable.CountLiveBlobsAsync) / PageSize;
        double sweeps = Math.Min(AuditTime / Period, account.EpochDuration / Period * SafeEpochs);
        return (int)Math.Clamp(Math.Ceiling(allPages / sweeps), 1, MaxAuditPages);
    }

    /// <summary>Cleans up the blob rows, and returns the number of purges that it scheduled.</summary>
    private async Task<int> TidyRowsAsync(SqlSession db)
    {
        db.ForgetGoneBlobs(RowRetention);
        List<long> exposed = await db.FindExposedQuiltsAsync(PageSize);
        exposed.ForEach(quilt => db.SchedulePurge(quilt, PurgeDelay));
        return exposed.Count;
    }

    [LoggerMessage(
        1, LogLevel.Information, "S3 audits all its blobs: the ledger was restored, or its events from {Position} on cannot be read here.")]
    private partial void LogGap(ulong position);
}

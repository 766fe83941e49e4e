using System.Threading.RateLimiting;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>
/// Recovers S3's names at the first start after <c>walrus cluster recover</c>. The command cannot do this itself, because a snapshot can be
/// read only while the nodes run. It takes the newer of the database's names and the last snapshot, in one transaction, which only one of
/// the S3 processes makes. Until then, all of them refuse requests.
/// </summary>
internal sealed class CatalogRecovery(
    S3Setup setup, CatalogDatabase catalog, ISqlEngine engine, CommitGuard guard, CatalogFence fence, CatalogSnapshots snapshots,
    SnapshotIndex index, SnapshotReader reader, LossAcceptance acceptance, RestoreCheck restoreCheck, BlobAccount account,
    DatabaseStatus database, NetworkClock clock) : IJob
{
    public JobOptions Options { get; } = new("s3_recovery_of_cluster") { StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public bool IsOutage(Exception failure) => failure is S3Exception or IOException;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        try
        {
            await FinishAsync(cancellationToken);
            (database.PendingRecovery, database.RecoveryFailure) = (null, null);
            return StepResult.Finished;
        }
        catch (Exception exception)
        {
            database.RecoveryFailure = exception.Message;
            throw;
        }
    }

    private async Task FinishAsync(CancellationToken cancellationToken)
    {
        using RecoveryBoard board = new(setup.Cluster!.Database, clock.Underlying);
        (RecoveryState? state, _) = await board.ReadAsync(cancellationToken);
        if (state is not { Phase: RecoveryPhase.Starting } || state.Date != database.PendingRecovery!.Date)
            return;

        await RecoverAsync(state, cancellationToken);
        await catalog.RefreshUsageAsync();
        await fence.RequireCurrentAsync(cancellationToken);
        RecoveredCatalog names = await catalog.QueryAsync(db => RecoveryNote.FindAsync(db, state.Date))
            ?? await DescribeRestoreByHandAsync(state);
        if (await restoreCheck.CountLostBlobsAsync(cancellationToken) > 0)
            names = await AddObjectsWithoutBytesAsync(names);
        RecoveryOutcome report = state.Report with { Names = names, Amended = state.HasNames ? null : clock.Underlying.GetUtcNow() };
        await board.ReplaceAsync(state, state with { Phase = RecoveryPhase.Done, Report = report }, cancellationToken);
    }

    private async Task RecoverAsync(RecoveryState state, CancellationToken cancellationToken)
    {
        using RateLimitLease pause = await snapshots.PauseAsync(cancellationToken);
        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        await catalog.PrepareRestoreAsync();
        (SnapshotState names, CommitMark stored) =
            await catalog.QueryUnguardedAsync(static async db => (await SnapshotState.ReadAsync(db), db.Counts!.Mark));
        if (IsRecovered(stored, state))
            return;
        if (fence.HasMissedRestore(names, newest))
            throw S3Exception.ServiceUnavailable(CatalogFence.SnapshotExpired);

        CommitMark known = state.Marks.Select(CommitMark.Parse).Aggregate(await guard.GetMarkAsync(), static (all, one) => all.Merge(one));
        bool isOutdated = IsNewer(newest, names, stored);
        SnapshotLink? newer = isOutdated && !(state.KeepsNames && names.LastId > 0) ? newest : null;
        if (newer is not null && names.LastId > 0)
            await RequireRightToSetAsideAsync();
        await using FileStream rows = reader.CreateTemporaryFile();
        if (newer is not null)
            await reader.DownloadAsync(newer, rows, cancellationToken);

        await catalog.WriteUnguardedAsync(WriteAsync, cancellationToken);

        async Task WriteAsync(SqlSession db)
        {
            await db.FlushAsync();
            if (IsRecovered(db.Counts!.Mark, state))
                return;
            string? aside = newer is null ? await KeepAsync(db) : await ReplaceAsync(db, rows, state.Date);
            await acceptance.SkipLostIdsAsync(db, Math.Max(known.LastId, names.LastId));
            if (newer is not null)
                SnapshotState.RecordLoaded(db, newer.Label.Number, newer.Blob.Id, newer.Label.Taken);
            if (isOutdated && newer is null)
                SnapshotState.RecordRestored(db);
            await acceptance.AcceptAsync(db);
            LostCommits? lost = newer is null ? known.FindLost(stored) : FindLost(known, newer.Label, state.Date);
            RecoveredCatalog outcome = await DescribeAsync(db, newer?.Label.Taken, aside, lost);
            RecoveryNote.Save(db, state.Date, outcome with { Accounted = known.Merge(stored).ToJson() });
        }
    }

    private async Task RequireRightToSetAsideAsync()
    {
        if (!await catalog.QueryUnguardedAsync(CatalogSchema.MayStartOverAsync))
        {
            throw S3Exception.ServiceUnavailable(
                "S3's role may not create a schema, which it needs to set the older names aside. Grant it CREATE on the database.");
        }
    }

    private static bool IsRecovered(CommitMark stored, RecoveryState state) => stored.Generation >= state.Date.ToUnixTimeMilliseconds();

    /// <summary>The fence accepts a database that has begun the newest snapshot, although it may lack commits of that snapshot.</summary>
    private bool IsNewer(SnapshotLink? newest, SnapshotState names, CommitMark stored) => newest is { Label: var label }
        && (!fence.IsCurrent(names, newest) || (label.Generation == stored.Generation && label.Commits > stored.CountCommits()));

    /// <summary>A snapshot of an earlier release has no count, so all known commits are then taken to be later.</summary>
    private static LostCommits FindLost(CommitMark known, SnapshotLabel snapshot, DateTimeOffset recovered)
    {
        DateTimeOffset from = snapshot.LastCommit ?? snapshot.Taken;
        if (snapshot.Generation < known.Generation)
            return CommitMark.Describe(commits: 0, from, known.FindLastTime() ?? recovered);
        long saved = snapshot.Generation == known.Generation ? snapshot.Commits ?? 0 : 0;
        return known.CountCommits() > saved && !(snapshot.Generation > known.Generation)
            ? CommitMark.Describe(known.CountCommits() - saved, from, known.FindLastTime()!.Value)
            : CommitMark.Describe(commits: 0, from, recovered);
    }

    /// <summary>Does for the database's own names what loading a snapshot does, because they too lack later rows.</summary>
    private static async Task<string?> KeepAsync(SqlSession db)
    {
        DroppedLocks.BeginSearch(db);
        ProgressTable.Forget(db, BlobTable.NoBucket);
        await db.RecordMissedEventsAsync();
        return null;
    }

    /// <summary>Loads the snapshot, and returns the schema to which the database's names were moved, if it had any.</summary>
    private async Task<string?> ReplaceAsync(SqlSession db, FileStream rows, DateTimeOffset date)
    {
        string? aside = db.LastId > 0 ? await CatalogSchema.StartOverAsync(db, engine, date) : null;
        rows.Position = 0;
        await SnapshotFormat.LoadAsync(db, rows);
        // Tables that this transaction has created keep their files, so the stamp would not show that they have been loaded.
        db.Execute(UsageTable.MarkStale);
        return aside;
    }

    private static async Task<RecoveredCatalog> DescribeAsync(SqlSession db, DateTimeOffset? snapshot, string? aside, LostCommits? lost) =>
        new(snapshot, aside, lost, await ReplacedBlobs.CountAsync(db), await ReplacedBlobs.FindEndAsync(db));

    /// <summary>The operator has restored the names meanwhile, for example because the last snapshot could not be read.</summary>
    private Task<RecoveredCatalog> DescribeRestoreByHandAsync(RecoveryState state) => catalog.ReadAsync(async db =>
    {
        DateTimeOffset? taken = (await SnapshotState.ReadAsync(db)).Taken is { } time && time < state.Date ? time : null;
        return await DescribeAsync(db, taken, aside: null, CommitMark.Describe(commits: 0, taken, state.Date));
    });

    private async Task<RecoveredCatalog> AddObjectsWithoutBytesAsync(RecoveredCatalog names)
    {
        long count = 0;
        List<string> keys = [];
        foreach (Bucket bucket in await catalog.QueryAsync(static db => db.ListBucketsAsync()))
        {
            await foreach (AuditPage page in new AuditPages(catalog).ListAsync(bucket))
            {
                List<AuditEntry> lacking = page.Entries.FindAll(entry => entry.Extents.Any(LacksBytes));
                count += lacking.Count;
                keys.AddRange(lacking.Take(RecoveredCatalog.MaxListed - keys.Count).Select(entry => $"{bucket.Name}/{entry.Key}"));
            }
        }

        return names with { ObjectsWithoutBytes = count, KeysWithoutBytes = [.. keys] };
    }

    private bool LacksBytes(Extent? extent) => extent is null || (extent.Location is { } place && !account.IsCertified(place.Blob));
}

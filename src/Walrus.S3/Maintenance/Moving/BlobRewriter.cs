using System.Threading.RateLimiting;
using Walrus.Client.Text;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Frees the space of deleted files by rewriting blobs. A rewrite moves a blob's remaining files to a new blob. Normally, a blob qualifies
/// only when most of its bytes belong to deleted files. When space is short, fuller blobs also qualify, and the emptiest go first. Each
/// method returns the number of files moved.
/// </summary>
internal sealed class BlobRewriter(
    CatalogDatabase catalog, StoreBudget budget, BlobSizes sizes, ExtentMover mover, MoveWriter writer, ColumnStores columns,
    NetworkClock clock)
{
    private const int MaxPurges = 10, MaxCandidates = 64;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(10);

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    // The time at which to retry each unreadable or blocked blob. Until then the blob is skipped, so that it does not delay the others.
    private readonly Dictionary<long, DateTimeOffset> _skipped = [];

    /// <summary>
    /// Moves all files out of two kinds of blobs: public blobs that still expose a deleted file, and blobs that the account no longer owns.
    /// </summary>
    public async Task<int> PurgeAsync(long bucket, CancellationToken cancellationToken)
    {
        List<SparseBlob> due = await catalog.ReadAsync(db => db.ListBlobsToPurgeAsync(bucket, MaxPurges));
        if (due is [])
            return 0;

        // If space is short, purge only one blob. A blob's space can be freed only after all its files have moved out. With several blobs
        // at once, the space could run out before any blob is empty.
        StorePlan plan = new(StorePurpose.Purge);
        List<SparseBlob> batch = budget.Fits(budget.DemandOfFiles(2 * due.Sum(static blob => blob.Live), plan)) ? due : due[..1];
        plan = plan with { Grows = batch.Exists(static blob => blob.IsHeld) };
        return await mover.EmptyAsync(IdsOf(batch), plan, cancellationToken);
    }

    /// <summary>Rewrites a bucket's blobs that consist mostly of deleted files.</summary>
    public async Task<int> RewriteAsync(long bucket, CancellationToken cancellationToken)
    {
        if (await ListAsync() is [])
            return 0;
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        return await EmptyAsync(await ChooseAsync(await ListAsync(), cancellationToken), cancellationToken);

        Task<List<SparseBlob>> ListAsync() => catalog.ReadAsync(
            db => db.ListMostlyDeadBlobsAsync(bucket, BlobMaintenance.SettlingTime, skipsHeld: !budget.IsPlentiful, MaxCandidates));
    }

    /// <summary>Rewrites the emptiest blobs across all buckets if the space for uploads is about to run out.</summary>
    public async Task<int> RewriteIfShortAsync(CancellationToken cancellationToken)
    {
        if (!budget.IsShort())
            return 0;
        List<SpaceRow> groups = await catalog.QueryAsync(SpaceTable.ListSpaceAsync);
        long freeing = groups.Sum(static group => group.Kind == BlobKind.Released ? group.Units : 0) * BlobSizes.UnitBytes;
        return budget.IsShort(freeing)
            ? await RewriteEmptiestAsync(untouchedSince: clock.GetUtcNow() - BlobMaintenance.SettlingTime, cancellationToken)
            : 0;
    }

    /// <summary>Rewrites the emptiest blobs across all buckets, to free space for a waiting upload.</summary>
    public Task<int> RewriteNowAsync(CancellationToken cancellationToken) =>
        RewriteEmptiestAsync(untouchedSince: DateTimeOffset.MaxValue, cancellationToken);

    /// <summary>Explains why deleted objects still take space. Returns null if that space can be freed.</summary>
    public async Task<string?> ExplainWasteAsync(Shortage lacking, CancellationToken cancellationToken)
    {
        List<SparseBlob> blobs = await catalog.ReadAsync(
            db => db.ListEmptiestBlobsAsync(DateTimeOffset.MaxValue, skipped: [], except: [], MaxCandidates));
        string? holds = await catalog.QueryAsync(HoldTable.ListActiveHoldsAsync) is []
            ? null
            : "Backups with a hold keep the space of deleted objects. To free it, take a backup without --hold, and then give up the "
            + "held ones with 'walrus s3 hold release'.";
        if (await catalog.QueryAsync(ReplacedBlobs.FindEndAsync) is { } until)
        {
            holds = ($"The blobs of a database that was replaced or lost are kept until {HumanText.Time(until)}. To give them up now, run "
                + $"'walrus s3 hold release replaced'. {holds}").TrimEnd();
        }

        string? onlyHolds = holds is null ? null : $"S3 needs {lacking}. {holds}";
        if (blobs.MinBy(blob => DemandOf([blob]).Bytes) is not { } smallest)
            return onlyHolds;

        // Tell the operator how much space to add: enough to rewrite the largest blob and to take a full snapshot.
        SparseBlob largest = blobs.MaxBy(blob => DemandOf([blob]).Bytes)!;
        if (!budget.Fits(DemandOf([smallest])) && budget.FindShortage(DemandOf([largest]).Plus(budget.FullSnapshot)) is { } shortage)
        {
            // Deleting a series of uploads may leave its first and last blob partly in use. So add two blobs to the amount that the
            // operator must delete.
            string size = HumanText.Size(sizes.ContentBytes(shortage.Bytes, largest.Encoding) + 2 * largest.Live);
            return $"Deleted objects share blobs with others, and freeing them needs {shortage} over all nodes. Add that much, or delete "
                + $"{size} of objects that were uploaded one after another. {holds}".TrimEnd();
        }

        return await columns.FindObstacleAsync(smallest.Encoding, cancellationToken) is { } obstacle
            ? $"The space of deleted objects is freed when {smallest.Encoding.ToName()} blobs can be stored again: {obstacle}"
            : onlyHolds;
    }

    private static long[] IdsOf(List<SparseBlob> blobs) => [.. blobs.Select(static blob => blob.Id)];

    // A rewrite keeps the encoding, because a fallback to the full encoding would take more space than it frees.
    private static StorePlan PlanFor(SparseBlob blob) => new(StorePurpose.Rewrite, blob.Encoding) { Grows = blob.IsHeld };

    private Demand DemandOf(List<SparseBlob> batch) => budget.DemandOfFiles(batch.Sum(static blob => blob.Live), PlanFor(batch[0]));

    private async Task<int> EmptyAsync(List<SparseBlob> batch, CancellationToken cancellationToken) =>
        batch is [] ? 0 : await mover.EmptyAsync(IdsOf(batch), PlanFor(batch[0]), cancellationToken);

    private async Task<int> RewriteEmptiestAsync(DateTimeOffset untouchedSince, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        foreach (long blob in _skipped.Keys.Where(blob => _skipped[blob] <= clock.GetUtcNow()))
            _skipped.Remove(blob);
        List<BucketEncoding> blocked = await columns.ListFallingBackAsync(cancellationToken);
        List<SparseBlob> candidates = await catalog.ReadAsync(
            db => db.ListEmptiestBlobsAsync(untouchedSince, blocked, except: [.. _skipped.Keys], MaxCandidates));
        List<SparseBlob> batch = await ChooseAsync(candidates, cancellationToken);
        try
        {
            int moved = await EmptyAsync(batch, cancellationToken);
            if (moved == 0)
                Skip();
            return moved;
        }
        catch (Exception ex) when (ContentReader.IsUnreadable(ex))
        {
            Skip();
            throw;
        }

        void Skip() => batch.ForEach(blob => _skipped[blob.Id] = clock.GetUtcNow() + RetryPause);
    }

    /// <summary>
    /// Chooses the blobs to merge into one new blob. Takes the candidates in order. Skips a candidate if it is incompatible with those
    /// already chosen, or if there is no room for its files.
    /// </summary>
    private async Task<List<SparseBlob>> ChooseAsync(List<SparseBlob> candidates, CancellationToken cancellationToken)
    {
        List<BucketEncoding> blocked = await columns.SelectBlockedAsync(candidates.Select(static blob => blob.Encoding), cancellationToken);
        candidates.RemoveAll(blob => blocked.Contains(blob.Encoding));
        if (candidates is [])
            return [];
        await budget.MeasureAsync();
        await writer.MakeRoomAsync(DemandOf(candidates[..1]), cancellationToken);

        List<SparseBlob> batch = [];
        foreach (SparseBlob blob in candidates.Where(blob => CanJoin(batch, blob) && budget.Fits(DemandOf([.. batch, blob]))))
            batch.Add(blob);
        return batch;
    }

    private bool CanJoin(List<SparseBlob> batch, SparseBlob blob) => batch is [] || (
        batch[0].Bucket == blob.Bucket && PlanFor(batch[0]) == PlanFor(blob)
        && batch.Sum(static other => other.Live) + blob.Live <= budget.PackBytes(blob.Encoding));
}

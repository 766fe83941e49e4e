using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.History;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Checks that a new blob fits, frees space if necessary, and stores the blob.</summary>
/// <remarks>
/// Freeing space may itself store a blob. This cannot recurse, because each subclass uses only the ones below it:
/// <list type="number">
/// <item><c>UploadWriter</c> may move files to free space.</item>
/// <item><c>MoveWriter</c> may take a snapshot to free space.</item>
/// <item><c>CatalogSnapshots</c> frees space by deleting blobs, and stores nothing to do so.</item>
/// </list>
/// Space is freed for each blob and not for a whole request, because a blob's size is known only after batching, and a request body cannot
/// be read again for a retry.
/// </remarks>
internal abstract class BlobWriter(BlobNetwork network, StoreBudget budget, ColumnStores columns)
{
    // Several attempts may be needed, because other processes can take the space that was freed for this write.
    private const int MaxAttempts = 8;

    protected StoreBudget Budget => budget;

    public Task<Placement[]> StoreAsync(IReadOnlyList<IBlobSource> files, StorePlan plan, CancellationToken cancellationToken) =>
        StoreAsync(network.Combine(files, plan), cancellationToken);

    /// <summary>Stores lock records in a permanent quilt that <see cref="RecordHistory"/> can find.</summary>
    public Task<Placement[]> StoreRecordsAsync(QuiltInput[] files, long lockedEpoch, CancellationToken cancellationToken)
    {
        NewBlob quilt = network.BuildQuilt(files, new StorePlan(StorePurpose.Lock) { LockedEpoch = lockedEpoch });
        return StoreAsync(quilt with { Attributes = BlobAttributes.Empty.With(LockEvidence.Attribute, "1") }, cancellationToken);
    }

    /// <summary>Stores a blob in the planned encoding, or falls back to the full encoding. Returns when the blob is certified.</summary>
    public async Task<Placement[]> StoreAsync(NewBlob blob, CancellationToken cancellationToken)
    {
        BucketEncoding encoding = blob.Plan.Encoding;
        bool isPossible = await columns.FindObstacleAsync(encoding, cancellationToken) is null;
        if (isPossible && await TryStoreAsync(blob, cancellationToken) is { } placements)
            return placements;

        // A blob that is registered again cannot change its encoding.
        if (blob.Plan.CanWait || blob.Existing is not null)
        {
            S3Exception refusal =
                S3Exception.ServiceUnavailable($"A {encoding.ToName()} blob could not be stored: {columns.FindFallbackCause(encoding)}");
            refusal.LacksNodes = true;
            throw refusal;
        }

        // Fall back to the full encoding. Any storage that the failed attempt reserved is reused.
        StorePlan fallback = blob.Plan with { Encoding = BucketEncoding.Full, Grows = blob.Plan.Purpose == StorePurpose.Purge };
        return (await TryStoreAsync(blob with { Plan = fallback }, cancellationToken))!;
    }

    /// <summary>Frees space until a write fits. Returns null on success, or the remaining shortage if not enough can be freed.</summary>
    public async Task<Shortage?> MakeRoomAsync(Demand demand, CancellationToken cancellationToken)
    {
        if (budget.FindShortage(demand) is not { } shortage)
            return null;
        await budget.WaitForClaimsAsync(cancellationToken);
        if (shortage.IsOnDisks && demand.Plan.CanWait)
            await budget.WaitForDisksAsync(cancellationToken);
        return await ReclaimUntilItFitsAsync(demand, () => ReclaimAsync(cancellationToken), cancellationToken);
    }

    public async Task RequireRoomAsync(Demand demand, CancellationToken cancellationToken)
    {
        if (await MakeRoomAsync(demand, cancellationToken) is { } shortage)
            throw budget.Refuse(demand, shortage, await AdviseAsync(shortage, cancellationToken));
    }

    /// <summary>Frees some space now, instead of after the grace period. Returns false if there is nothing left to free.</summary>
    public abstract Task<bool> ReclaimAsync(CancellationToken cancellationToken);

    /// <summary>Frees space before the first attempt to store a blob.</summary>
    protected virtual Task PrepareAsync(Demand demand, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns advice for the user on why deleted objects still take space, or null if there is no advice.</summary>
    protected virtual Task<string?> AdviseAsync(Shortage shortage, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    protected virtual async Task<Shortage?> ReclaimUntilItFitsAsync(
        Demand demand, Func<Task<bool>> reclaim, CancellationToken cancellationToken)
    {
        for (bool mayFreeMore = true; ; mayFreeMore = await reclaim())
        {
            await budget.MeasureAsync();
            Shortage? shortage = budget.FindShortage(demand);

            // Deleting blobs would free disk space only after a delay. So if the disks are full, only a write that can wait tries it.
            if (shortage is null || !mayFreeMore || (shortage.IsOnDisks && !demand.Plan.CanWait))
                return shortage;
        }
    }

    private async Task<Placement[]?> TryStoreAsync(NewBlob blob, CancellationToken cancellationToken)
    {
        Demand demand = budget.DemandOfBlob(blob.Source.Length, blob.Plan);
        if (blob.Existing is not null)
            demand = demand with { DiskBytes = 0 };
        await budget.RequireFundsAsync(demand);
        await PrepareAsync(demand, cancellationToken);
        for (int attempt = 1; ; attempt++)
        {
            using IDisposable claim = await ClaimAsync(demand, cancellationToken);
            try
            {
                return await network.TryStoreAsync(blob, isRetry: attempt > 1, cancellationToken);
            }
            catch (LedgerRefusedException ex) when (ex.Reason == Reason.EStorageExceeded)
            {
                if (attempt == MaxAttempts)
                    throw budget.Refuse(demand, new Shortage(demand.Bytes, IsOnDisks: false), advice: null);
            }
        }
    }

    private async ValueTask<IDisposable> ClaimAsync(Demand demand, CancellationToken cancellationToken)
    {
        IDisposable? claim;
        while ((claim = budget.TryClaim(demand)) is null)
        {
            await budget.WaitForClaimsAsync(cancellationToken);
            await RequireRoomAsync(demand, cancellationToken);
        }

        return claim;
    }
}

using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Errors;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Admits each new blob and makes room for it. Making room can store blobs too, so uploads, moves and snapshots each have their own writer.
/// An upload may cause a move, and a move may cause a snapshot. A snapshot causes only deletions.
/// </summary>
internal abstract class BlobWriter(BlobNetwork network, StoreBudget budget, CompactStores compact)
{
    // Several attempts may be needed, because other uploads can take the space that was freed for this one.
    private const int MaxAttempts = 8;

    public Task<Placement[]> StoreAsync(IReadOnlyList<IBlobSource> files, StorePlan plan, CancellationToken cancellationToken) =>
        StoreAsync(network.Combine(files, plan), cancellationToken);

    /// <summary>Stores lock records in a permanent quilt that <see cref="RecordHistory"/> can find.</summary>
    public Task<Placement[]> StoreRecordsAsync(QuiltInput[] files, long lockedEpoch, CancellationToken cancellationToken)
    {
        NewBlob quilt = network.BuildQuilt(files, new StorePlan(StorePurpose.Upload) { LockedEpoch = lockedEpoch });
        return StoreAsync(quilt with { Attributes = BlobAttributes.Empty.With(RecordHistory.Attribute, "1") }, cancellationToken);
    }

    /// <summary>Stores a blob in the planned encoding, or falls back to a full blob. Returns when the blob is certified.</summary>
    public async Task<Placement[]> StoreAsync(NewBlob blob, CancellationToken cancellationToken)
    {
        bool isPossible = blob.Plan.Encoding == BucketEncoding.Full || await compact.FindObstacleAsync(cancellationToken) is null;
        if (isPossible && await TryStoreAsync(blob, cancellationToken) is { } placements)
            return placements;
        if (blob.Plan.Purpose == StorePurpose.Optimization)
            throw S3Exception.ServiceUnavailable($"A compact blob could not be stored: {compact.FallbackCause}");

        // The full blob reuses the reservation of a failed compact store.
        return (await TryStoreAsync(blob with { Plan = blob.Plan with { Encoding = BucketEncoding.Full } }, cancellationToken))!;
    }

    /// <summary>Frees some space now, instead of after the grace period. Returns false if there is nothing left to free.</summary>
    public abstract Task<bool> ReclaimAsync(CancellationToken cancellationToken);

    /// <summary>Makes room before the first attempt to store a blob.</summary>
    protected virtual Task PrepareAsync(long encodedBytes, StorePlan plan, CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task<Placement[]?> TryStoreAsync(NewBlob blob, CancellationToken cancellationToken)
    {
        long bytes = await budget.AdmitBlobAsync(blob);
        await PrepareAsync(bytes, blob.Plan, cancellationToken);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await network.TryStoreAsync(blob, isRetry: attempt > 1, cancellationToken);
            }
            catch (LedgerRefusedException full) when (full.Reason == Reason.EStorageExceeded)
            {
                bool hasRoom = attempt < MaxAttempts && await MakeRoomAsync(bytes, cancellationToken);
                budget.RefuseUnless(hasRoom, bytes);
            }
        }
    }

    private async Task<bool> MakeRoomAsync(long bytes, CancellationToken cancellationToken)
    {
        bool hasFreed = false;
        while (!budget.Fits(bytes) && await ReclaimAsync(cancellationToken))
            hasFreed = true;
        return hasFreed || budget.Fits(bytes);
    }
}

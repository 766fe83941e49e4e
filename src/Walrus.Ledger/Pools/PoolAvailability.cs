using Walrus.Core.Identifiers;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Pools;

/// <summary>
/// Represents pooled blobs in the availability map as ordinary objects with their pool's end epoch. A client that verifies a proof
/// therefore does not need to know about pools.
/// </summary>
internal static class PoolAvailability
{
    /// <summary>
    /// Returns the sorted ids of the blobs whose entries a block may have changed, including the blobs in pools that it extended.
    /// </summary>
    public static IEnumerable<BlobId> Touched(LedgerState block)
    {
        IEnumerable<BlobId> touched = block.Blobs.ChangedKeys;
        foreach (ObjectId id in block.Objects.ChangedKeys)
        {
            if (block.Objects.Find(id) is StoragePool pool
                && block.Objects.Parent!.Find(id) is StoragePool before && before.End != pool.End)
                touched = touched.Union(pool.Blobs.Keys);
        }

        return touched.Order();
    }

    /// <summary>
    /// Returns the maximum of <paramref name="end"/> and the end epochs of the blob's certified permanent pooled objects.
    /// </summary>
    public static Epoch? LaterEnd(LedgerState state, BlobInfo info, Epoch? end)
    {
        foreach (PooledObjectInfo item in info.Pooled.Values.Where(static item => !item.Deletable && item.CertifiedEpoch is not null))
        {
            Epoch pooled = EndOf(state, item.Pool);
            if (end is null || pooled > end)
                end = pooled;
        }

        return end;
    }

    /// <summary>Adds the blob's certified deletable pooled objects to the list, and orders the result by id.</summary>
    public static IEnumerable<DeletableEnd> AndPooled(this IEnumerable<DeletableEnd> own, LedgerState state, BlobInfo info) =>
        info.Pooled.IsEmpty
            ? own
            : own.Concat(info.Pooled.Values
                    .Where(static item => item.Deletable && item.CertifiedEpoch is not null)
                    .Select(item => new DeletableEnd(item.Id, EndOf(state, item.Pool))))
                .OrderBy(static item => item.Object);

    private static Epoch EndOf(LedgerState state, ObjectId pool) => ((StoragePool)state.Objects.Find(pool)!).End;
}

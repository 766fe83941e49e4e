using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Accounting;

/// <summary>A reservation and the total encoded size of the blobs in it.</summary>
internal readonly record struct Occupancy(StorageReservation Storage, ulong LiveBytes)
{
    /// <summary>The number of unused bytes. A reservation that is only rounded up to a whole unit counts as full.</summary>
    public ulong EmptyBytes => Pricing.Units(Storage.Size) == Pricing.Units(LiveBytes) ? 0 : Storage.Size - LiveBytes;

    public static Occupancy Of(LedgerState state, BlobObject blob) =>
        new(blob.Storage, state.Rules.EncodedSize(blob.EncodingType, blob.Size));

    public static Occupancy Of(StoragePool pool) => new(pool.Storage, pool.UsedBytes);

    /// <summary>Returns the occupancy of a certified blob. Invalid and denied blobs count as empty, because nodes delete them.</summary>
    public static Occupancy OfCertified(LedgerState state, BlobObject blob) =>
        IsClosed(state, blob.BlobId) ? new Occupancy(blob.Storage, LiveBytes: 0) : Of(state, blob);

    /// <summary>
    /// Returns the occupancy of a pool, counting only the blobs that nodes actually store. Visits every blob in the pool.
    /// </summary>
    public static Occupancy OfCertified(LedgerState state, StoragePool pool)
    {
        IEnumerable<PooledBlob> certified =
            pool.Blobs.Values.Where(blob => blob.CertifiedEpoch is not null && !IsClosed(state, blob.BlobId));
        return new Occupancy(pool.Storage, (ulong)certified.Sum(blob => state.Rules.Encoding.EncodedLength((long)blob.Size)));
    }

    private static bool IsClosed(LedgerState state, BlobId blob) => state.Blobs.Find(blob) is { IsClosed: true };
}

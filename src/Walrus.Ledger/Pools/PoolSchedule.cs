using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Pools;

/// <summary>The immutable set of pools that expire in one epoch, so that the epoch change visits only those pools.</summary>
internal sealed record PoolSchedule(ImmutableSortedSet<ObjectId> Pools)
{
    public static ImmutableSortedSet<ObjectId> EndingAt(LedgerState state, Epoch end) => state.Markets.PoolEnds.Find(end)?.Pools ?? [];

    public static void Add(LedgerState state, Epoch end, ObjectId pool) =>
        state.Markets.PoolEnds.Set(end, new PoolSchedule(EndingAt(state, end).Add(pool)));

    public static void Remove(LedgerState state, Epoch end, ObjectId pool)
    {
        if (state.Markets.PoolEnds.Find(end) is not { } schedule)
            return;
        if (schedule.Pools.Remove(pool) is { IsEmpty: false } left)
            state.Markets.PoolEnds.Set(end, new PoolSchedule(left));
        else
            state.Markets.PoolEnds.Remove(end);
    }

    /// <summary>Removes the blobs of the pools that expire in <paramref name="epoch"/> from the per-blob summaries.</summary>
    public static void Expire(LedgerState state, Epoch epoch)
    {
        foreach (ObjectId id in EndingAt(state, epoch))
        {
            foreach (PooledBlob blob in ((StoragePool)state.Objects.Find(id)!).Blobs.Values)
                BlobRegistry.Put(state, BlobRegistry.Get(state, blob.BlobId).PooledGone(blob.Id));
        }

        state.Markets.PoolEnds.Remove(epoch);
    }

    public void Write(BcsWriter writer) => writer.Vector(Pools);

    public static PoolSchedule Read(ref BcsReader reader) => new([.. reader.Vector<ObjectId>()]);
}

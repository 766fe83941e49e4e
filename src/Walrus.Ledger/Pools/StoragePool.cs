using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Pools;

/// <summary>An immutable pool of blobs that share one reservation. Each blob id occurs at most once.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Owner">The owning account, or null if the pool belongs to a bucket.</param>
/// <param name="Storage">The wrapped reservation, which gives the pool its period and capacity.</param>
/// <param name="UsedBytes">The total encoded size of the blobs in the pool.</param>
/// <param name="Blobs">The blobs in the pool, by blob id.</param>
internal sealed record StoragePool(
    ObjectId Id, Address? Owner, StorageReservation Storage, ulong UsedBytes, ImmutableSortedDictionary<BlobId, PooledBlob> Blobs)
    : LedgerObject(Id, Owner)
{
    internal override byte KindNumber => 4;

    /// <summary>The end epoch (exclusive) of the pool and of every blob in it.</summary>
    public Epoch End => Storage.End;

    /// <summary>The total capacity in encoded bytes.</summary>
    public ulong Capacity => Storage.Size;

    /// <summary>The free capacity in encoded bytes.</summary>
    public ulong Unused => Storage.Size - UsedBytes;

    internal StoragePool Resized(ulong capacity) => this with { Storage = Storage with { Size = capacity } };

    private protected override void WriteFields(BcsWriter writer)
    {
        writer.Value(Storage.Id);
        writer.U32(Storage.Start.Value);
        writer.U32(Storage.End.Value);
        writer.U64(Storage.Size);
        writer.U64(UsedBytes);
        writer.Vector(Blobs, static (w, entry) => entry.Value.Write(w));
    }

    // The reservation belongs to the pool's owner.
    internal static StoragePool ReadFields(ObjectId id, Address? owner, ref BcsReader reader) => new(
        id,
        owner,
        new StorageReservation(ObjectId.Read(ref reader), owner, new Epoch(reader.U32()), new Epoch(reader.U32()), reader.U64()),
        reader.U64(),
        reader.Vector(static (ref BcsReader r) => PooledBlob.Read(ref r)).ToMap(static blob => blob.BlobId));
}

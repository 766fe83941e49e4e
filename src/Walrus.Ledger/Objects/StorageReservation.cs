using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Objects;

/// <summary>A tradeable right to <paramref name="Size"/> encoded bytes in each epoch of a period.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Owner">The owning account. While a blob wraps the reservation, this is the blob's owner.</param>
/// <param name="Start">The first epoch.</param>
/// <param name="End">The end epoch (exclusive).</param>
/// <param name="Size">The size in encoded bytes.</param>
internal sealed record StorageReservation(ObjectId Id, Address? Owner, Epoch Start, Epoch End, ulong Size) : LedgerObject(Id, Owner)
{
    internal override byte KindNumber => 0;

    /// <summary>Whether the reservation can be used in <paramref name="epoch"/>.</summary>
    public bool Covers(Epoch epoch) => Start <= epoch && epoch < End;

    private protected override void WriteFields(BcsWriter writer)
    {
        writer.U32(Start.Value);
        writer.U32(End.Value);
        writer.U64(Size);
    }

    internal static StorageReservation ReadFields(ObjectId id, Address? owner, ref BcsReader reader) =>
        new(id, owner, new Epoch(reader.U32()), new Epoch(reader.U32()), reader.U64());
}

using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Objects;

/// <summary>A permanently shared blob, with funds that can be used only to extend it.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Blob">The wrapped blob.</param>
/// <param name="Funds">The funds in FROST. They can never be withdrawn.</param>
internal sealed record SharedBlob(ObjectId Id, BlobObject Blob, ulong Funds) : LedgerObject(Id, null)
{
    internal override byte KindNumber => 2;

    private protected override void WriteFields(BcsWriter writer)
    {
        Blob.Write(writer);
        writer.U64(Funds);
    }

    internal static SharedBlob ReadFields(ObjectId id, ref BcsReader reader) => new(id, ReadAs<BlobObject>(ref reader), reader.U64());
}

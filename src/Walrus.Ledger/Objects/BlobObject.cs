using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;

namespace Walrus.Ledger.Objects;

/// <summary>One registration of a blob, which wraps its reservation. Several objects may have the same blob id.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Owner">The owning account, or null if the object is shared.</param>
/// <param name="RegisteredEpoch">The epoch in which the object was registered.</param>
/// <param name="BlobId">The id of the stored blob.</param>
/// <param name="Size">The unencoded size in bytes.</param>
/// <param name="EncodingType">The encoding type.</param>
/// <param name="CertifiedEpoch">The epoch in which the object was first certified, or null.</param>
/// <param name="Storage">The wrapped reservation.</param>
/// <param name="Deletable">Whether the owner may delete the object before it expires.</param>
/// <param name="Attributes">The object's attributes, or null if it has no attribute map.</param>
internal sealed record BlobObject(
    ObjectId Id,
    Address? Owner,
    Epoch RegisteredEpoch,
    BlobId BlobId,
    ulong Size,
    EncodingType EncodingType,
    Epoch? CertifiedEpoch,
    StorageReservation Storage,
    bool Deletable,
    BlobAttributes? Attributes) : LedgerObject(Id, Owner)
{
    internal override byte KindNumber => 1;

    /// <summary>The end epoch (exclusive).</summary>
    public Epoch End => Storage.End;

    private protected override void WriteFields(BcsWriter writer)
    {
        writer.U32(RegisteredEpoch.Value);
        writer.Value(BlobId);
        writer.U64(Size);
        writer.U8((byte)EncodingType);
        writer.Option(CertifiedEpoch, static (w, epoch) => w.U32(epoch.Value));
        Storage.Write(writer);
        writer.Bool(Deletable);
        writer.Bool(Attributes is not null);
        Attributes?.Write(writer);
    }

    internal static BlobObject ReadFields(ObjectId id, Address? owner, ref BcsReader reader) => new(
        id,
        owner,
        new Epoch(reader.U32()),
        BlobId.Read(ref reader),
        reader.U64(),
        (EncodingType)reader.U8(),
        reader.Option(static (ref BcsReader r) => new Epoch(r.U32())),
        ReadAs<StorageReservation>(ref reader),
        reader.Bool(),
        reader.Bool() ? BlobAttributes.Read(ref reader) : null);
}

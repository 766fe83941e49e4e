using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;

namespace Walrus.Ledger.Pools;

/// <summary>One registration of a blob in a storage pool. It expires with the pool.</summary>
/// <param name="Id">The object id, to which storage confirmations of deletable blobs refer.</param>
/// <param name="RegisteredEpoch">The epoch in which the blob was registered.</param>
/// <param name="BlobId">The id of the stored blob.</param>
/// <param name="Size">The unencoded size in bytes.</param>
/// <param name="EncodingType">The encoding type.</param>
/// <param name="CertifiedEpoch">The epoch in which the blob was certified, or null.</param>
/// <param name="Deletable">Whether the pool's owner may delete the blob before the pool expires.</param>
/// <param name="Attributes">The blob's attributes, or null if it has no attribute map.</param>
internal sealed record PooledBlob(
    ObjectId Id,
    Epoch RegisteredEpoch,
    BlobId BlobId,
    ulong Size,
    EncodingType EncodingType,
    Epoch? CertifiedEpoch,
    bool Deletable,
    BlobAttributes? Attributes)
{
    internal void Write(BcsWriter writer)
    {
        writer.Value(Id);
        writer.U32(RegisteredEpoch.Value);
        writer.Value(BlobId);
        writer.U64(Size);
        writer.U8((byte)EncodingType);
        writer.Option(CertifiedEpoch, static (w, epoch) => w.U32(epoch.Value));
        writer.Bool(Deletable);
        writer.Bool(Attributes is not null);
        Attributes?.Write(writer);
    }

    internal static PooledBlob Read(ref BcsReader reader) => new(
        ObjectId.Read(ref reader),
        new Epoch(reader.U32()),
        BlobId.Read(ref reader),
        reader.U64(),
        (EncodingType)reader.U8(),
        reader.Option(static (ref BcsReader r) => new Epoch(r.U32())),
        reader.Bool(),
        reader.Bool() ? BlobAttributes.Read(ref reader) : null);
}

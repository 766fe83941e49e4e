using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Ledger.Blobs;

/// <summary>
/// The record that nodes keep of a blob object until it expires or is deleted. Burning the object on the ledger does not affect this
/// record.
/// </summary>
/// <param name="Id">The object.</param>
/// <param name="RegisteredEpoch">The epoch in which the object was registered.</param>
/// <param name="CertifiedEpoch">The epoch in which the object was first certified, or null.</param>
/// <param name="End">The end epoch (exclusive).</param>
/// <param name="Deletable">Whether the owner may delete it.</param>
/// <param name="Event">The event that last changed its status.</param>
internal sealed record BlobObjectInfo(ObjectId Id, Epoch RegisteredEpoch, Epoch? CertifiedEpoch, Epoch End, bool Deletable, EventId Event)
{
    internal static BlobObjectInfo Read(ref BcsReader reader) => new(
        ObjectId.Read(ref reader),
        new Epoch(reader.U32()),
        reader.Option(static (ref BcsReader r) => new Epoch(r.U32())),
        new Epoch(reader.U32()),
        reader.Bool(),
        EventId.Read(ref reader));

    internal void Write(BcsWriter writer)
    {
        writer.Value(Id);
        writer.U32(RegisteredEpoch.Value);
        writer.Option(CertifiedEpoch, static (w, epoch) => w.U32(epoch.Value));
        writer.U32(End.Value);
        writer.Bool(Deletable);
        writer.Value(Event);
    }
}

/// <summary>Records when a blob id was certified as invalid.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="Event">The event.</param>
internal sealed record InvalidBlob(Epoch Epoch, EventId Event);

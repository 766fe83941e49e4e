using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Ledger.Blobs;

/// <summary>
/// The record that nodes keep of a pooled blob until it is deleted or its pool expires. The end epoch is stored in the pool.
/// </summary>
/// <param name="Id">The pooled blob.</param>
/// <param name="Pool">The pool that holds it.</param>
/// <param name="RegisteredEpoch">The epoch in which the blob was registered.</param>
/// <param name="CertifiedEpoch">The epoch in which the blob was certified, or null.</param>
/// <param name="Deletable">Whether the pool's owner may delete it.</param>
/// <param name="Event">The event that last changed its status.</param>
internal sealed record PooledObjectInfo(
    ObjectId Id, ObjectId Pool, Epoch RegisteredEpoch, Epoch? CertifiedEpoch, bool Deletable, EventId Event)
{
    internal void Write(BcsWriter writer)
    {
        writer.Value(Id);
        writer.Value(Pool);
        writer.U32(RegisteredEpoch.Value);
        writer.Option(CertifiedEpoch, static (w, epoch) => w.U32(epoch.Value));
        writer.Bool(Deletable);
        writer.Value(Event);
    }

    internal static PooledObjectInfo Read(ref BcsReader reader) => new(
        ObjectId.Read(ref reader),
        ObjectId.Read(ref reader),
        new Epoch(reader.U32()),
        reader.Option(static (ref BcsReader r) => new Epoch(r.U32())),
        reader.Bool(),
        EventId.Read(ref reader));
}

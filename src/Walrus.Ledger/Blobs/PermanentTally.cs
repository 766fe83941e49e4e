using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Ledger.Blobs;

/// <summary>A summary of a blob id's permanent objects. It covers either all of them or only the certified objects.</summary>
/// <param name="Count">The number of objects.</param>
/// <param name="End">The latest end epoch of the objects.</param>
/// <param name="Event">The event that set the latest end.</param>
internal sealed record PermanentTally(int Count, Epoch End, EventId Event)
{
    internal static PermanentTally Add(PermanentTally? tally, Epoch end, EventId id) =>
        tally is null ? new PermanentTally(1, end, id) : tally.Raise(end, id) with { Count = tally.Count + 1 };

    internal PermanentTally Raise(Epoch end, EventId id) => end > End ? this with { End = end, Event = id } : this;

    // Subtracts expired objects. End stays correct, because permanent objects are removed only on expiry, so the object with the latest end
    // epoch is removed last.
    internal static PermanentTally? Remove(PermanentTally? tally, int count) =>
        tally is null || tally.Count <= count ? null : tally with { Count = tally.Count - count };

    internal static PermanentTally Read(ref BcsReader reader) => new((int)reader.U32(), new Epoch(reader.U32()), EventId.Read(ref reader));

    internal void Write(BcsWriter writer)
    {
        writer.U32((uint)Count);
        writer.U32(End.Value);
        writer.Value(Event);
    }
}

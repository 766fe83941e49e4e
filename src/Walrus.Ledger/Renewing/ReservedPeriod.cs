using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Renewing;

/// <summary>The totals of all reservations that have the same remaining period.</summary>
/// <param name="Start">The first epoch, which is not in the past.</param>
/// <param name="End">The end epoch (exclusive).</param>
/// <param name="Bytes">The total size of the reservations in encoded bytes.</param>
/// <param name="Units">The storage units that the reservations pay for in each epoch.</param>
/// <param name="LiveBytes">The total encoded size of the blobs in the reservations.</param>
internal readonly record struct ReservedPeriod(Epoch Start, Epoch End, ulong Bytes = 0, ulong Units = 0, ulong LiveBytes = 0)
{
    /// <summary>Returns the totals of the unexpired reservations, in no particular order. It scans all objects.</summary>
    public static IReadOnlyList<ReservedPeriod> List(LedgerState state)
    {
        Dictionary<(Epoch, Epoch), ReservedPeriod> periods = [];
        foreach ((_, LedgerObject item) in state.Objects.Unordered())
        {
            if (FindOccupancy(state, item) is not { Storage: var storage } space || storage.End <= state.Now)
                continue;
            (Epoch start, Epoch end) = (storage.Start > state.Now ? storage.Start : state.Now, storage.End);
            periods[(start, end)] = periods.GetValueOrDefault((start, end), new ReservedPeriod(start, end)).Plus(space);
        }

        return [.. periods.Values];
    }

    public bool Covers(Epoch epoch) => Start <= epoch && epoch < End;

    private ReservedPeriod Plus(Occupancy space) =>
        new(Start, End, Bytes + space.Storage.Size, Units + Pricing.Units(space.Storage.Size), LiveBytes + space.LiveBytes);

    private static Occupancy? FindOccupancy(LedgerState state, LedgerObject item) => item switch
    {
        StorageReservation empty => new Occupancy(empty, LiveBytes: 0),
        BlobObject blob => Occupancy.Of(state, blob),
        SharedBlob shared => Occupancy.Of(state, shared.Blob),
        StoragePool pool => Occupancy.Of(pool),
        _ => null,
    };
}

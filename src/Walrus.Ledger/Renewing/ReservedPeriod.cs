using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Renewing;

/// <summary>The sum of all reservations that have the same epochs left.</summary>
/// <param name="Start">The first epoch, which is not in the past.</param>
/// <param name="End">The epoch at whose start they end.</param>
/// <param name="Bytes">Their encoded bytes.</param>
/// <param name="Units">The units that they pay for in each epoch.</param>
/// <param name="LiveBytes">The encoded bytes of the blobs in them.</param>
internal readonly record struct ReservedPeriod(Epoch Start, Epoch End, ulong Bytes = 0, ulong Units = 0, ulong LiveBytes = 0)
{
    /// <summary>Sums up the reservations that have not ended, in no order. It visits all objects.</summary>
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

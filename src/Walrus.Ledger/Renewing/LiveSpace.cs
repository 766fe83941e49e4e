using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Renewing;

/// <summary>
/// Counts the encoded bytes of the registered blobs that have not expired (renewals 1). Renewals can oversell an epoch, so a reservation
/// alone does not prove that the disks have room. Nothing is counted without <see cref="Feature.AssuredRenewals"/>.
/// </summary>
/// <param name="Capacity">The capacity that was voted for this epoch.</param>
/// <param name="Bytes">The sum of <paramref name="ByEnd"/>.</param>
/// <param name="ByEnd">The live bytes by end epoch. Entries are never zero.</param>
internal sealed record LiveSpace(ulong Capacity, ulong Bytes, ImmutableSortedDictionary<Epoch, ulong> ByEnd)
{
    public static readonly LiveSpace None = new(0, 0, ImmutableSortedDictionary<Epoch, ulong>.Empty);

    public static bool HasRoom(LedgerState state, ulong bytes)
    {
        LiveSpace live = state.Renewals.Space.Value;
        return !state.IsActive(Feature.AssuredRenewals) || (UInt128)live.Bytes + bytes <= live.Capacity;
    }

    /// <summary>Adds a new blob, and throws if there is no capacity for it.</summary>
    public static void Admit(LedgerState state, Epoch end, ulong bytes)
    {
        LedgerException.Require(HasRoom(state, bytes), Reason.EStorageExceeded);
        Add(state, end, bytes);
    }

    public static void Add(LedgerState state, Epoch end, ulong bytes)
    {
        if (state.IsActive(Feature.AssuredRenewals))
            state.Renewals.Space.Value = state.Renewals.Space.Value.Plus(end, bytes);
    }

    public static void Remove(LedgerState state, Epoch end, ulong bytes)
    {
        if (state.IsActive(Feature.AssuredRenewals))
            state.Renewals.Space.Value = state.Renewals.Space.Value.Minus(end, bytes);
    }

    public static void Extend(LedgerState state, Occupancy before, Epoch end)
    {
        Remove(state, before.Storage.End, before.LiveBytes);
        Add(state, end, before.LiveBytes);
    }

    /// <summary>
    /// Counts the live bytes from scratch when a network activates assured renewals. The ledger no longer knows the sizes of burned blobs,
    /// so any sold space that does not belong to an object is counted as live.
    /// </summary>
    public static LiveSpace Count(LedgerState state, IReadOnlyList<ReservedPeriod> reserved, ulong capacity)
    {
        LiveSpace live = None with { Capacity = capacity };
        uint now = state.Now.Value;
        ulong[] unexplained = [.. state.System.Value.Ring.Entries.Select(static entry => entry.UsedCapacity), 0];
        foreach (ReservedPeriod period in reserved)
        {
            live = live.Plus(period.End, period.LiveBytes);
            for (uint epoch = period.Start.Value; epoch < period.End.Value; epoch++)
                unexplained[epoch - now] -= Math.Min(unexplained[epoch - now], period.Bytes);
        }

        // A burned blob occupies its space in every epoch from now until it expires.
        for (uint ahead = 1; ahead < unexplained.Length; ahead++)
        {
            unexplained[ahead] = Math.Min(unexplained[ahead], unexplained[ahead - 1]);
            live = live.Plus(state.Now.Plus(ahead), unexplained[ahead - 1] - unexplained[ahead]);
        }

        return live;
    }

    public static LiveSpace Read(ref BcsReader reader) => new(
        reader.U64(),
        reader.U64(),
        reader.Vector(static (ref BcsReader r) => KeyValuePair.Create(new Epoch(r.U32()), r.U64())).ToMap());

    public void Write(BcsWriter writer)
    {
        writer.U64(Capacity);
        writer.U64(Bytes);
        writer.Vector(ByEnd, static (w, entry) =>
        {
            w.U32(entry.Key.Value);
            w.U64(entry.Value);
        });
    }

    public LiveSpace InNewEpoch(Epoch now, ulong capacity) => With(now, 0) with { Capacity = capacity };

    public ulong EndingAt(Epoch end) => ByEnd.GetValueOrDefault(end);

    private LiveSpace Plus(Epoch end, ulong bytes) => With(end, EndingAt(end) + bytes);

    private LiveSpace Minus(Epoch end, ulong bytes) => With(end, EndingAt(end) - bytes);

    private LiveSpace With(Epoch end, ulong bytes) => this with
    {
        Bytes = Bytes - EndingAt(end) + bytes,
        ByEnd = bytes == 0 ? ByEnd.Remove(end) : ByEnd.SetItem(end, bytes),
    };
}

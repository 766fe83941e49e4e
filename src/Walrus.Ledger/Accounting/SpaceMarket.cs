using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Accounting;

/// <summary>Records storage sales and fees in the accounting ring (control plane 1.3, 2.3, 2.4).</summary>
internal static class SpaceMarket
{
    /// <summary>
    /// Returns the number of bytes that may be sold for each current or future epoch. This is normally the current capacity. If a member is
    /// about to leave the committee, it is the smaller of the current capacity and the next committee's capacity.
    /// </summary>
    public static ulong Capacity(LedgerState state)
    {
        ulong current = state.IsActive(Feature.AssuredRenewals) ? state.Renewals.Space.Value.Capacity : state.System.Value.TotalCapacity;
        return KeepingRules.IsMemberLeaving(state) ? Math.Min(current, state.Epochs.Value.VotedCapacity) : current;
    }

    /// <summary>Reserves <paramref name="size"/> bytes in every epoch of the period and returns the cost in FROST.</summary>
    public static ulong Sell(LedgerState state, Epoch start, Epoch end, ulong size) => Sell(state, start, end, size, Capacity(state));

    /// <summary>Sells the space that extends a reservation by more epochs, and returns the cost.</summary>
    public static ulong SellExtension(LedgerState state, Occupancy occupancy, uint epochs)
    {
        Epoch end = occupancy.Storage.End;
        LedgerException.Require(epochs > 0, Reason.EInvalidEpochsAhead);
        LedgerException.Require(end.Value - state.Now.Value + (ulong)epochs <= state.Rules.MaxEpochsAhead, Reason.EInvalidEpochsAhead);
        return Sell(state, end, end.Plus(epochs), occupancy.Storage.Size, LimitFor(state, occupancy));
    }

    /// <summary>
    /// Returns the number of epochs by which a reservation can be extended, assuming that another <paramref name="pendingBytes"/> are sold
    /// for each epoch first.
    /// </summary>
    public static uint EpochsForSale(LedgerState state, Occupancy occupancy, UInt128 pendingBytes = default) =>
        EpochsWithRoom(state, occupancy.Storage.End, pendingBytes + occupancy.Storage.Size, LimitFor(state, occupancy));

    /// <summary>Returns the number of consecutive epochs that have room for the bytes without exceeding the limit.</summary>
    public static uint EpochsWithRoom(LedgerState state, Epoch start, UInt128 bytes, ulong limit)
    {
        FutureAccounting ring = state.System.Value.Ring;
        uint first = start.Value - state.Now.Value;
        uint ahead = first;
        while (ahead < state.Rules.MaxEpochsAhead && ring.Lookup(ahead).UsedCapacity + bytes <= limit)
            ahead++;
        return ahead - first;
    }

    /// <summary>Returns the current price of storing the bytes for one epoch. The result cannot overflow.</summary>
    public static UInt128 PricePerEpoch(LedgerState state, ulong bytes) =>
        (UInt128)state.System.Value.Prices.Storage * Pricing.Units(bytes);

    /// <summary>Adds the fee for writing <paramref name="encodedBytes"/> to the current bucket and returns it.</summary>
    public static ulong TakeWriteFee(LedgerState state, ulong encodedBytes)
    {
        ulong fee = Pricing.WriteFee(state.System.Value.Prices.Write, encodedBytes);
        AddToCurrentBucket(state, fee);
        return fee;
    }

    public static void AddToCurrentBucket(LedgerState state, ulong frost) =>
        state.System.Value = state.System.Value with { Ring = state.System.Value.Ring.AddNow(frost) };

    /// <summary>
    /// Returns the maximum used capacity that an extension may leave in an epoch. Existing blobs are already on disk, so only the empty
    /// part of the reservation needs free capacity.
    /// </summary>
    private static ulong LimitFor(LedgerState state, Occupancy occupancy)
    {
        if (!state.IsActive(Feature.AssuredRenewals))
            return Capacity(state);
        return occupancy.EmptyBytes == 0 ? ulong.MaxValue : ulong.CreateSaturating((UInt128)Capacity(state) + occupancy.LiveBytes);
    }

    private static ulong Sell(LedgerState state, Epoch start, Epoch end, ulong size, ulong limit)
    {
        SystemState system = state.System.Value;
        ulong perEpoch = Pricing.PerEpoch(system.Prices.Storage, size);
        FutureAccounting ring = system.Ring.Add(start, end, size, perEpoch);
        for (uint ahead = start.Value - state.Now.Value; ahead < end.Value - state.Now.Value; ahead++)
            LedgerException.Require(ring.Lookup(ahead).UsedCapacity <= limit, Reason.EStorageExceeded);
        state.System.Value = system with { Ring = ring };
        return Pricing.Storage(system.Prices.Storage, size, end.Value - start.Value);
    }
}

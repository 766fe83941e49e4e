namespace Walrus.Ledger.Fees;

/// <summary>What the next block charges, and why. Prices are FROST for a million; all are 0 where no fees are charged.</summary>
/// <param name="IsCharged">Whether blocks have a budget and transactions pay.</param>
/// <param name="UnitPrice">The price of units.</param>
/// <param name="StatePrice">The price of bytes of state.</param>
/// <param name="FloorPrice">Both prices on a quiet network, and the price of renewals.</param>
/// <param name="DefaultMaxFee">The highest fee of a transaction that names none, in FROST.</param>
/// <param name="Units">Use of units against their target.</param>
/// <param name="State">Growth of the state against its target.</param>
/// <param name="Budget">Units that paying transactions may use in one block.</param>
/// <param name="RecentUnits">What they used of it, on average over the last blocks that this process executed.</param>
internal sealed record FeeStatus(
    bool IsCharged,
    ulong UnitPrice,
    ulong StatePrice,
    ulong FloorPrice,
    ulong DefaultMaxFee,
    Load Units,
    Load State,
    ulong Budget,
    ulong RecentUnits)
{
    public static readonly FeeStatus Free = new(IsCharged: false, 0, 0, 0, 0, default, default, 0, 0);

    // Both transactions of a store without attributes, rounded up.
    private const ulong StoreUnits = 3000;
    private const ulong StoreStateBytes = 1400;

    public bool IsAboveFloor => Math.Max(UnitPrice, StatePrice) > FloorPrice;

    /// <summary>About what a store pays in fees now, whatever its size, in FROST.</summary>
    public ulong StoreFee => Tariff.Frost((UInt128)StoreUnits * UnitPrice + (UInt128)StoreStateBytes * StatePrice);
}

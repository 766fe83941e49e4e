namespace Walrus.Ledger.Fees;

/// <summary>
/// The prices of the next block and the load that determines them. Prices are in FROST per million units or bytes, and are 0 if fees are
/// not charged.
/// </summary>
/// <param name="IsCharged">Whether blocks have a budget and transactions pay.</param>
/// <param name="UnitPrice">The price of work units.</param>
/// <param name="StatePrice">The price of state bytes.</param>
/// <param name="FloorPrice">The value of both prices on an idle network, which is also the price of renewals.</param>
/// <param name="DefaultMaxFee">The maximum fee of a transaction that does not specify one, in FROST.</param>
/// <param name="Units">The usage of work units relative to its target.</param>
/// <param name="State">The growth of the state relative to its target.</param>
/// <param name="Budget">The units that paying transactions may use in one block.</param>
/// <param name="RecentUnits">The average units that paying transactions used in the last blocks that this process executed.</param>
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

    // The total for the two transactions that store a blob without attributes, rounded up.
    private const ulong StoreUnits = 3000;
    private const ulong StoreStateBytes = 1400;

    public bool IsAboveFloor => Math.Max(UnitPrice, StatePrice) > FloorPrice;

    /// <summary>The approximate current fee in FROST for storing a blob of any size.</summary>
    public ulong StoreFee => Tariff.Frost((UInt128)StoreUnits * UnitPrice + (UInt128)StoreStateBytes * StatePrice);
}

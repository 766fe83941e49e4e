using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Fees;

/// <summary>The prices of one block, computed from the state before it (fees 2). Prices are in FROST per million units or bytes.</summary>
internal sealed class Tariff
{
    /// <summary>The quantity that a price refers to. A single unit costs less than one FROST.</summary>
    public const ulong PricedQuantity = 1_000_000;

    // The daily targets are divided by these values to get the allowances and the price doubling steps. Each allowance covers storing about
    // 3000 small blobs.
    private const ulong UnitAllowanceParts = 200;
    private const ulong StateAllowanceParts = 64;
    private const ulong UnitDoublingParts = 4096;
    private const ulong StateDoublingParts = 1024;

    // These divisors limit renewals to three quarters of the daily journal target, so all lanes together stay below twice the target.
    private const ulong RenewalTargetParts = 2;
    private const ulong RenewalAllowanceParts = 4;

    public Tariff(LedgerState state)
    {
        Excesses excess = state.Fees.Excess.Value;
        ulong units = state.Parameter(GovernedParameter.TargetUnitsPerDay);
        ulong bytes = state.Parameter(GovernedParameter.TargetStateBytesPerDay);
        Units = new Load(units, units / UnitAllowanceParts, excess.Units);
        State = new Load(bytes, bytes / StateAllowanceParts, excess.StateBytes);
        Renewals = new Load(units / RenewalTargetParts, units / RenewalAllowanceParts, excess.RenewalBytes);
        Floor = state.Parameter(GovernedParameter.FeeFloorPrice);
        DefaultMaxFee = state.Parameter(GovernedParameter.DefaultMaxFeeFrost);
        UnitPrice = Units.Price(Floor, units / UnitDoublingParts);
        StatePrice = State.Price(Floor, bytes / StateDoublingParts);
    }

    public Load Units { get; }

    public Load State { get; }

    /// <summary>
    /// The journal bytes used by renewals. They have no separate price. Beyond the allowance, extensions are treated as ordinary
    /// transactions.
    /// </summary>
    public Load Renewals { get; }

    public bool TakesRenewals => Renewals.Excess < Renewals.Allowance;

    public ulong Floor { get; }

    /// <summary>The fee for each blob in a batch of renewals, in FROST.</summary>
    public ulong RenewalFee => FloorFee(RenewalBatches.UnitsPerBlob, stateBytes: 0);

    /// <summary>The maximum fee of a transaction that does not specify one, in FROST.</summary>
    public ulong DefaultMaxFee { get; }

    public ulong UnitPrice { get; }

    public ulong StatePrice { get; }

    /// <summary>Whether the block after this state has a budget and charges fees.</summary>
    public static bool Applies(LedgerState state) => state.IsActive(Feature.OpenNetwork) && state.OrdersByCommittee;

    public ulong Fee(ulong units, ulong stateBytes) => Frost((UInt128)units * UnitPrice + (UInt128)stateBytes * StatePrice);

    public ulong FloorFee(ulong units, ulong stateBytes) => Frost((UInt128)(units + stateBytes) * Floor);

    public static ulong Frost(UInt128 millionths) => ulong.CreateSaturating((millionths + PricedQuantity - 1) / PricedQuantity);
}

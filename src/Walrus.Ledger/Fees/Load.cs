namespace Walrus.Ledger.Fees;

/// <summary>Use of one resource against its target (fees 2). The excess grows with use and drains at the target's rate.</summary>
/// <param name="TargetPerDay">How much may be used in a day without raising the price.</param>
/// <param name="Allowance">The excess up to which the price stays at the floor.</param>
/// <param name="Excess">How far use is ahead of the target.</param>
internal readonly record struct Load(ulong TargetPerDay, ulong Allowance, ulong Excess)
{
    private const ulong DayMs = 86_400_000;
    private const ulong MostDoublings = 64;

    /// <summary>The floor, doubled for each <paramref name="doubling"/> of excess beyond the allowance, and linear in between.</summary>
    public ulong Price(ulong floor, ulong doubling)
    {
        if (Excess <= Allowance)
            return floor;
        (ulong times, ulong rest) = Math.DivRem(Excess - Allowance, doubling);
        UInt128 between = (UInt128)floor * (doubling + rest) / doubling;
        return ulong.CreateSaturating(between << (int)Math.Min(times, MostDoublings));
    }

    /// <summary>The excess after a block that came at <paramref name="toMs"/> and used so much.</summary>
    public ulong ExcessAfter(ulong fromMs, ulong toMs, ulong used)
    {
        // Both times count from 1970, so that short blocks lose nothing to rounding.
        UInt128 drained = (UInt128)TargetPerDay * toMs / DayMs - (UInt128)TargetPerDay * fromMs / DayMs;
        ulong left = drained < Excess ? Excess - (ulong)drained : 0;
        return left + used;
    }
}

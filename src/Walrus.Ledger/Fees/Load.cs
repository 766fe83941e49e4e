namespace Walrus.Ledger.Fees;

/// <summary>The usage of one resource relative to its target (fees 2). The excess grows with usage and drains at the target rate.</summary>
/// <param name="TargetPerDay">The amount that may be used in a day without raising the price.</param>
/// <param name="Allowance">The excess up to which the price stays at the floor.</param>
/// <param name="Excess">The amount by which usage exceeds the target.</param>
internal readonly record struct Load(ulong TargetPerDay, ulong Allowance, ulong Excess)
{
    private const ulong DayMs = 86_400_000;
    private const ulong MostDoublings = 64;

    /// <summary>
    /// Returns the floor price, doubled for each <paramref name="doubling"/> of excess beyond the allowance and interpolated linearly in
    /// between.
    /// </summary>
    public ulong Price(ulong floor, ulong doubling)
    {
        if (Excess <= Allowance)
            return floor;
        (ulong times, ulong rest) = Math.DivRem(Excess - Allowance, doubling);
        UInt128 between = (UInt128)floor * (doubling + rest) / doubling;
        return ulong.CreateSaturating(between << (int)Math.Min(times, MostDoublings));
    }

    /// <summary>Returns the excess after a block with the timestamp <paramref name="toMs"/> and the given usage.</summary>
    public ulong ExcessAfter(ulong fromMs, ulong toMs, ulong used)
    {
        // Compute the drain as a difference of absolute times, so that rounding errors do not accumulate over short blocks.
        UInt128 drained = (UInt128)TargetPerDay * toMs / DayMs - (UInt128)TargetPerDay * fromMs / DayMs;
        ulong left = drained < Excess ? Excess - (ulong)drained : 0;
        return left + used;
    }
}

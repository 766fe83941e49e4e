using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Committees;

/// <summary>Helps an operator derive a price vote from a target in US dollars. This is not a ledger rule.</summary>
public static class FiatPriceVote
{
    private const uint WholeInPercent = 100;

    /// <summary>Converts the target to FROST by dividing it by the price of one WAL and rounding up.</summary>
    /// <param name="targetNanoUsd">The target, in billionths of a dollar.</param>
    /// <param name="usdPerWal">The price of one WAL in dollars.</param>
    /// <exception cref="ArgumentOutOfRangeException">The price of WAL is zero or negative.</exception>
    public static ulong Of(ulong targetNanoUsd, decimal usdPerWal)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(usdPerWal);
        // Compare before dividing, because dividing by a tiny price would overflow.
        return usdPerWal < 1 && targetNanoUsd >= Genesis.Supply * usdPerWal
            ? Genesis.Supply
            : Math.Min(Genesis.Supply, (ulong)decimal.Ceiling(targetNanoUsd / usdPerWal));
    }

    /// <summary>Whether a vote differs from the current vote by more than <paramref name="thresholdPercent"/> percent.</summary>
    public static bool IsWorthSubmitting(ulong present, ulong vote, uint thresholdPercent)
    {
        ulong difference = vote > present ? vote - present : present - vote;
        return (UInt128)difference * WholeInPercent > (UInt128)present * thresholdPercent;
    }
}

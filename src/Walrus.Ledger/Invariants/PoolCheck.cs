using Walrus.Core.Identifiers;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Staking;

namespace Walrus.Ledger.Invariants;

/// <summary>Checks one staking pool against its stake positions, allowing for rounding errors.</summary>
/// <param name="Positions">All positions that are staked with the pool's node.</param>
/// <param name="Now">The current epoch.</param>
/// <param name="Serves">Whether the node is in the current committee.</param>
internal sealed record PoolCheck(StakingPool Pool, IReadOnlyList<StakedWal> Positions, Epoch Now, bool Serves)
{
    private UInt128? _slack;

    // The tolerance for rounding errors. Each position and each withdrawal is rounded twice, by up to one share and one FROST.
    private UInt128 Slack => _slack ??= (LargestRate() + 1) * ((UInt128)Positions.Count + Pool.Withdrawals);

    /// <summary>Checks K1: the exchange rate did not fall in its latest update.</summary>
    public string? FallingRate()
    {
        if (Pool.Rates.All.Count < 2)
            return null;
        ExchangeRate before = Pool.Rates.All[^2].Rate;
        ExchangeRate after = Pool.Rates.All[^1].Rate;
        // A pool without shares starts over with a flat rate.
        return before.IsFlat || after.IsFlat || (UInt128)after.Wal * before.Shares >= (UInt128)before.Wal * after.Shares
            ? null
            : $"K1: the rate fell from {before.Wal}:{before.Shares} to {after.Wal}:{after.Shares}";
    }

    /// <summary>Checks K3: the pool can pay the rewards that it owes.</summary>
    public string? MissingRewards()
    {
        UInt128 owed = Positions.Aggregate(UInt128.Zero, (sum, position) => sum + Rewards(position));
        return Pool.RewardsPool + Slack >= owed ? null : $"K3: {Pool.RewardsPool} FROST are there for rewards of {owed}";
    }

    /// <summary>Checks K5: a member's pool has applied all changes that are due.</summary>
    public string? LeftBehind()
    {
        if (!Serves || (Pool.LatestEpoch == Now && BalanceAt(Now) == Pool.WalBalance))
            return null;
        return $"K5: of epoch {Pool.LatestEpoch}, {Pool.WalBalance} FROST are active, but {BalanceAt(Now)} should be in epoch {Now}";
    }

    /// <summary>Checks K4 and K7: the balance in an epoch is the sum of the positions that are active in that epoch.</summary>
    public string? WrongBalance(uint epochsAhead)
    {
        Epoch epoch = Now.Plus(epochsAhead);
        UInt128 counted = Positions.Where(position => Counts(position, epoch))
            .Aggregate(UInt128.Zero, (sum, position) => sum + position.Principal + Rewards(position));
        return BalanceAt(epoch) is { } balance && balance + Slack >= counted && counted + Slack >= balance
            ? null
            : $"K4: the balance of epoch {epoch} is {BalanceAt(epoch)} FROST, that of its positions {counted}";
    }

    private static bool Counts(StakedWal position, Epoch epoch) =>
        position.ActivationEpoch <= epoch && (position.WithdrawEpoch is not { } leaves || leaves > epoch);

    private ulong Rewards(StakedWal position)
    {
        if (position.ActivationEpoch > Now)
            return 0;
        ExchangeRate last = position.WithdrawEpoch is { } leaves && leaves <= Now ? Pool.RateAt(leaves) : Pool.PresentRate;
        return ExchangeRate.Rewards(position.Principal, Pool.RateAt(position.ActivationEpoch), last);
    }

    private UInt128? BalanceAt(Epoch epoch) => TryBalanceAt(Pool, epoch);

    /// <summary>Returns a pool's future balance, or null if the pool is too inconsistent to compute it.</summary>
    public static ulong? TryBalanceAt(StakingPool pool, Epoch epoch)
    {
        try
        {
            return pool.BalanceAt(epoch);
        }
        catch (Exception ex) when (ex is OverflowException or LedgerException)
        {
            return null;
        }
    }

    private UInt128 LargestRate()
    {
        UInt128 largest = 1;
        foreach (ExchangeRate rate in Pool.Rates.All.Select(static entry => entry.Rate).Append(Pool.PresentRate))
        {
            if (!rate.IsFlat)
                largest = UInt128.Max(largest, ((UInt128)rate.Wal + rate.Shares - 1) / rate.Shares);
        }

        return largest;
    }
}

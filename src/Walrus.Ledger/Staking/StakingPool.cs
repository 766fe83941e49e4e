using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Errors;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Staking;

/// <summary>
/// An immutable record of a node's stake and earnings (control plane 3.2). Each position holds its own principal, so the pool holds only
/// rewards and commission.
/// </summary>
internal sealed partial record StakingPool
{
    private const uint WholeInBasisPoints = 10_000;

    /// <summary>The first epoch that has an exchange rate.</summary>
    public required Epoch ActivationEpoch { get; init; }

    /// <summary>The last epoch that the pool advanced to.</summary>
    public required Epoch LatestEpoch { get; init; }

    /// <summary>The active balance in <see cref="LatestEpoch"/> in FROST, which consists of principals and the stakers' rewards.</summary>
    public ulong WalBalance { get; init; }

    public ulong Shares { get; init; }

    /// <summary>The FROST that becomes active in each future epoch.</summary>
    public EpochAmounts PendingStake { get; init; } = EpochAmounts.None;

    /// <summary>The shares that are withdrawn in each future epoch.</summary>
    public EpochAmounts PendingSharesWithdraw { get; init; } = EpochAmounts.None;

    /// <summary>The principal that is withdrawn in each future epoch after being active for only one epoch.</summary>
    public EpochAmounts PreActiveWithdrawals { get; init; } = EpochAmounts.None;

    public ExchangeRateHistory Rates { get; init; } = ExchangeRateHistory.None;

    /// <summary>The rewards that have not been paid to stakers yet, in FROST.</summary>
    public ulong RewardsPool { get; init; }

    /// <summary>The operator's commission in FROST, including the blocked part.</summary>
    public ulong Commission { get; init; }

    /// <summary>The part of <see cref="Commission"/> that cannot be collected until voting next ends.</summary>
    public ulong BlockedCommission { get; init; }

    /// <summary>The operator's share of rewards, in basis points.</summary>
    public required ushort CommissionBp { get; init; }

    public ImmutableSortedDictionary<Epoch, ushort> PendingCommissionRates { get; init; } = ImmutableSortedDictionary<Epoch, ushort>.Empty;

    /// <summary>The number of positions paid out so far. Each may have caused one rounding error (control plane 9.1, K3).</summary>
    public ulong Withdrawals { get; init; }

    /// <summary>The current value of shares.</summary>
    public ExchangeRate PresentRate => ExchangeRate.Of(WalBalance, Shares);

    /// <summary>Whether the pool has no stake, rewards or commission.</summary>
    public bool IsEmpty => Shares == 0 && WalBalance == 0 && RewardsPool == 0 && Commission == 0 && PendingStake.IsEmpty;

    /// <summary>Creates the pool of a newly registered node (control plane 3.1).</summary>
    /// <exception cref="LedgerException"><c>EIncorrectCommissionRate</c>.</exception>
    public static StakingPool Create(Epoch now, bool selected, ushort commissionBp)
    {
        RequireRate(commissionBp);
        return new StakingPool { ActivationEpoch = selected ? now.Plus(1) : now, LatestEpoch = now, CommissionBp = commissionBp };
    }

    /// <summary>
    /// Returns the exchange rate in <paramref name="epoch"/>. For epochs that the pool has not advanced to, it returns the present rate.
    /// The present rate can differ from the last recorded rate because of rounding, or because the last share was withdrawn.
    /// </summary>
    public ExchangeRate RateAt(Epoch epoch) => epoch > LatestEpoch ? PresentRate : Rates.At(epoch, ActivationEpoch);

    /// <summary>Returns the FROST that will be active in <paramref name="epoch"/>, excluding future rewards (control plane 3.6).</summary>
    public ulong BalanceAt(Epoch epoch) =>
        WalBalance + PendingStake.SumUpTo(epoch) - PresentRate.ToWal(LeavingShares(epoch));

    /// <summary>Advances the pool to an epoch and adds the reward for the previous epoch (control plane 3.5).</summary>
    /// <param name="reward">The reward in FROST.</param>
    /// <param name="penalty">
    /// The penalty in FROST for a failed storage challenge. It must not exceed the commission plus the reward.
    /// </param>
    /// <exception cref="LedgerException"><c>EPoolAlreadyUpdated</c> or <c>EIncorrectEpochAdvance</c>.</exception>
    public StakingPool Advance(Epoch epoch, ulong reward, ulong penalty = 0)
    {
        LedgerException.Require(epoch > LatestEpoch, Reason.EPoolAlreadyUpdated);
        LedgerException.Require(reward == 0 || WalBalance > 0, Reason.EIncorrectEpochAdvance);
        StakingPool pool = StoodStillUntil(epoch).Earn(reward, penalty).TakeUpCommissionRate(epoch);
        ExchangeRate rate = pool.PresentRate;
        pool = pool with { LatestEpoch = epoch, Rates = pool.Rates.With(epoch, rate) };
        ulong balance = pool.WalBalance + pool.PendingStake.SumUpTo(epoch) - rate.ToWal(pool.LeavingShares(epoch));
        return pool with
        {
            WalBalance = balance,
            Shares = rate.ToShares(balance),
            PendingStake = pool.PendingStake.After(epoch),
            PendingSharesWithdraw = pool.PendingSharesWithdraw.After(epoch),
            PreActiveWithdrawals = pool.PreActiveWithdrawals.After(epoch),
        };
    }

    /// <summary>Serializes the entire pool for the state hash.</summary>
    public void Write(BcsWriter writer)
    {
        writer.U32(ActivationEpoch.Value);
        writer.U32(LatestEpoch.Value);
        writer.U64(WalBalance);
        writer.U64(Shares);
        PendingStake.Write(writer);
        PendingSharesWithdraw.Write(writer);
        PreActiveWithdrawals.Write(writer);
        Rates.Write(writer);
        writer.U64(RewardsPool);
        writer.U64(Commission);
        writer.U64(BlockedCommission);
        writer.U64(Withdrawals);
        writer.U16(CommissionBp);
        writer.Vector(PendingCommissionRates, static (w, entry) =>
        {
            w.U32(entry.Key.Value);
            w.U16(entry.Value);
        });
    }

    /// <summary>Reads the format that <see cref="Write"/> produces.</summary>
    public static StakingPool Read(ref BcsReader reader) => new()
    {
        ActivationEpoch = new Epoch(reader.U32()),
        LatestEpoch = new Epoch(reader.U32()),
        WalBalance = reader.U64(),
        Shares = reader.U64(),
        PendingStake = EpochAmounts.Read(ref reader),
        PendingSharesWithdraw = EpochAmounts.Read(ref reader),
        PreActiveWithdrawals = EpochAmounts.Read(ref reader),
        Rates = ExchangeRateHistory.Read(ref reader),
        RewardsPool = reader.U64(),
        Commission = reader.U64(),
        BlockedCommission = reader.U64(),
        Withdrawals = reader.U64(),
        CommissionBp = reader.U16(),
        PendingCommissionRates = reader.Vector(ReadCommissionRate, minimumSize: 6).ToMap(),
    };

    private static KeyValuePair<Epoch, ushort> ReadCommissionRate(ref BcsReader reader) =>
        KeyValuePair.Create(new Epoch(reader.U32()), reader.U16());

    // Records the exchange rate for the epochs in which the pool was idle, because stake activated in those epochs uses that rate.
    private StakingPool StoodStillUntil(Epoch epoch)
    {
        Epoch first = LatestEpoch.Plus(1);
        return first == epoch || PresentRate == Rates.At(LatestEpoch, ActivationEpoch)
            ? this
            : this with { Rates = Rates.With(first, PresentRate) };
    }

    // A penalty is taken from the operator's commission first, and then from the stakers' rewards for this epoch.
    private StakingPool Earn(ulong reward, ulong penalty)
    {
        ulong commission = (ulong)((UInt128)reward * CommissionBp / WholeInBasisPoints);
        ulong paid = Math.Min(penalty, Commission + commission);
        ulong rewards = reward - commission - (penalty - paid);
        return this with
        {
            Commission = Commission + commission - paid,
            BlockedCommission = Math.Min(BlockedCommission + commission, Commission + commission - paid),
            RewardsPool = RewardsPool + rewards,
            WalBalance = WalBalance + rewards,
        };
    }

    private ulong LeavingShares(Epoch epoch)
    {
        ulong shares = PendingSharesWithdraw.SumUpTo(epoch);
        // These positions are active for only the epoch before their withdrawal, so they are converted to shares at that epoch's rate.
        foreach ((Epoch leaves, ulong principal) in PreActiveWithdrawals.UpTo(epoch))
            shares += RateAt(new Epoch(leaves.Value - 1)).ToShares(principal);
        return shares;
    }

    private static void RequireRate(ushort basisPoints) =>
        LedgerException.Require(basisPoints <= WholeInBasisPoints, Reason.EIncorrectCommissionRate);
}

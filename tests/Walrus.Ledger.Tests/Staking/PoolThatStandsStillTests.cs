using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Staking;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Staking;

/// <summary>Checks that stake added to an idle pool is converted to shares at the exchange rate with which the pool resumes.</summary>
public sealed class PoolThatStandsStillTests
{
    private const ulong Wal = 1_000_000_000;

    /// <summary>Creates a pool whose only staker has quadrupled its stake and then withdrawn it.</summary>
    private static StakingPool Deserted()
    {
        StakeMoment serving = new(new Epoch(2), Selected: false, InCurrent: true, InNext: false);
        StakedWal first = Position(10 * Wal, 1);
        StakingPool pool = StakingPool.Create(new Epoch(0), selected: false, commissionBp: 0)
            .Stake(new StakeMoment(new Epoch(0), false, false, false), first.Principal)
            .Advance(new Epoch(1), 0)
            .Advance(new Epoch(2), 30 * Wal)
            .RequestWithdrawal(serving, first, out StakedWal leaving)
            .Advance(new Epoch(3), 0)
            .Withdraw(serving with { Epoch = new Epoch(3), InCurrent = false }, leaving, out ulong payout);
        Assert.Equal(40 * Wal, payout);
        Assert.True(pool.IsEmpty);
        return pool;
    }

    [Fact]
    public void Stake_added_to_an_empty_pool_keeps_its_value_until_the_pool_resumes()
    {
        StakedWal second = Position(8 * Wal, 6);
        StakingPool pool = Deserted().Stake(new StakeMoment(new Epoch(5), false, false, false), second.Principal);
        Assert.Equal(8 * Wal, pool.BalanceAt(new Epoch(7)));
        // The node is not selected until epoch 9. The old rate of 4:1 must not reduce the stake to a quarter of the shares.
        pool = pool.Advance(new Epoch(9), 0);
        Assert.Equal((8 * Wal, 8 * Wal), (pool.WalBalance, pool.Shares));
        StakeMoment serving = new(new Epoch(9), Selected: false, InCurrent: true, InNext: false);
        pool = pool.RequestWithdrawal(serving, second, out StakedWal leaving).Advance(new Epoch(10), 2 * Wal);
        Assert.Equal(0ul, pool.WalBalance);
        pool.Withdraw(serving with { Epoch = new Epoch(10) }, leaving, out ulong payout);
        Assert.Equal(10 * Wal, payout);
    }

    [Fact]
    public void Stake_added_and_withdrawn_while_the_pool_is_idle_returns_its_principal()
    {
        StakedWal second = Position(8 * Wal, 6);
        StakeMoment outside = new(new Epoch(5), false, false, false);
        StakingPool pool = Deserted().Stake(outside, second.Principal);
        pool = pool.Withdraw(outside with { Epoch = new Epoch(8) }, second, out ulong payout);
        Assert.Equal(8 * Wal, payout);
        Assert.Equal(0ul, pool.BalanceAt(new Epoch(9)));
        Assert.Equal(0ul, pool.Advance(new Epoch(9), 0).WalBalance);
    }

    [Fact]
    public void A_pool_round_trips_through_serialization()
    {
        StakingPool pool = Deserted().Stake(new StakeMoment(new Epoch(5), true, false, false), 8 * Wal)
            .AddCommission(70, blocked: true).SetNextCommission(new Epoch(5), 900)
            .Advance(new Epoch(6), 0).RequestWithdrawal(new StakeMoment(new Epoch(6), true, true, true), Position(8 * Wal, 7), out _)
            .Stake(new StakeMoment(new Epoch(6), true, true, true), 3 * Wal);
        byte[] bytes = Bytes(pool);
        BcsReader reader = new(bytes);
        StakingPool read = StakingPool.Read(ref reader);
        reader.End();
        Assert.Equal(bytes, Bytes(read));
        Assert.Equal(pool.BalanceAt(new Epoch(8)), read.BalanceAt(new Epoch(8)));
        Assert.Equal(pool.Withdrawals, read.Withdrawals);
    }

    [Fact]
    public void Epoch_amounts_that_are_out_of_order_are_rejected()
    {
        BcsWriter writer = new();
        writer.Vector<uint>([7, 6], static (w, epoch) =>
        {
            w.U32(epoch);
            w.U64(1);
        });
        Assert.Throws<BcsException>(() =>
        {
            BcsReader reader = new(writer.Written.Span);
            EpochAmounts.Read(ref reader);
        });
    }

    private static StakedWal Position(ulong principal, uint activation) =>
        new(Make.Id(activation), Make.Address(1), Make.Id(2), principal, new Epoch(activation), null);

    private static byte[] Bytes(StakingPool pool)
    {
        BcsWriter writer = new();
        pool.Write(writer);
        return writer.ToArray();
    }
}

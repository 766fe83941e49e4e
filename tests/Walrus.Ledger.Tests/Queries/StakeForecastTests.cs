using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Queries;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Queries;

/// <summary>Checks that a stake forecast matches the actual result of staking.</summary>
public sealed class StakeForecastTests
{
    private readonly TestLedger _ledger = new(nodes: 10, shards: 100);

    [Fact]
    public void The_node_gets_the_shards_that_were_forecast()
    {
        ObjectId node = _ledger.NodeId(3);
        ulong amount = _ledger.Machine.StakeOf(node);
        Core.Identifiers.Bytes32 before = _ledger.Machine.StateHash();
        StakeForecast forecast = _ledger.Machine.ForecastStake(node, amount);
        Assert.Equal(before, _ledger.Machine.StateHash());
        Assert.Equal((new Epoch(2), 10), (forecast.Activation, forecast.ShardsWithout));
        Assert.True(forecast.ShardsWith > forecast.ShardsWithout);

        Assert.Equal(forecast.Activation, _ledger.Stake(_ledger.Treasury, node, amount).ActivationEpoch);
        _ledger.NextEpoch();
        Assert.Equal(forecast.ShardsWith, _ledger.Machine.CurrentCommittee.Find(node)!.Weight);
    }

    [Fact]
    public void Forecasting_a_stake_that_the_ledger_would_refuse_throws()
    {
        Assert.Equal(
            Reason.EStakeBelowThreshold, Assert.Throws<LedgerException>(() => _ledger.Machine.ForecastStake(_ledger.NodeId(3), 1)).Reason);
        _ledger.Ok(_ledger.NodeAccounts[3], new RetireNode(_ledger.NodeId(3)));
        Assert.Equal(
            Reason.EPoolIsNotActive,
            Assert.Throws<LedgerException>(() => _ledger.Machine.ForecastStake(_ledger.NodeId(3), 1_000_000_000)).Reason);
    }
}

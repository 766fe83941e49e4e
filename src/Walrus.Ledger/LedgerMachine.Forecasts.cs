using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Staking;
using Walrus.Ledger.State;

namespace Walrus.Ledger;

/// <content>Forecasts of hypothetical operations. They do not change the state.</content>
internal sealed partial class LedgerMachine
{
    /// <summary>Forecasts the effect of staking with a node, by the rules of staking and selection.</summary>
    /// <param name="amount">The amount in FROST.</param>
    /// <exception cref="LedgerException">The ledger would refuse the stake, or no committee could be chosen.</exception>
    public StakeForecast ForecastStake(ObjectId node, ulong amount)
    {
        LedgerException.Require(FindNode(node) is { IsRetired: false }, Reason.EPoolIsNotActive);
        LedgerState trial = _state.Fork();
        StakeMoment moment = PoolRules.Moment(trial, node);
        PoolRules.Put(trial, node, PoolRules.Find(trial, node).Stake(moment, amount));
        return new StakeForecast(moment.Activation, ShardsOf(_state, node), ShardsOf(trial, node));
    }

    /// <summary>Returns the committee that the current stakes would select, or the current committee if none can be selected.</summary>
    public Committee ForecastCommittee() => CommitteeSelection.Forecast(_state);

    private static int ShardsOf(LedgerState state, ObjectId node) => CommitteeSelection.Next(state).Find(node)?.Weight ?? 0;
}

using Walrus.Core.Identifiers;
using Walrus.Ledger.Errors;

namespace Walrus.Ledger.Staking;

/// <content>The operator's commission (control plane 3.8).</content>
internal sealed partial record StakingPool
{
    /// <summary>The number of epochs between the announcement of a rate and the first epoch in which it applies.</summary>
    public const uint CommissionNoticeEpochs = 2;

    /// <summary>Announces a rate early enough for stakers to withdraw before it applies.</summary>
    /// <exception cref="LedgerException"><c>EIncorrectCommissionRate</c>.</exception>
    public StakingPool SetNextCommission(Epoch now, ushort basisPoints)
    {
        RequireRate(basisPoints);
        return this with { PendingCommissionRates = PendingCommissionRates.SetItem(now.Plus(CommissionNoticeEpochs), basisPoints) };
    }

    /// <summary>Adds FROST to the commission. An amount that is added before voting ends is blocked.</summary>
    public StakingPool AddCommission(ulong amount, bool blocked) => this with
    {
        Commission = Commission + amount,
        BlockedCommission = blocked ? BlockedCommission + amount : BlockedCommission,
    };

    /// <summary>Unblocks the commission when voting ends.</summary>
    public StakingPool ClearBlocked() => this with { BlockedCommission = 0 };

    /// <summary>Removes the unblocked commission and returns its amount in FROST.</summary>
    public StakingPool CollectCommission(out ulong amount)
    {
        amount = Commission - BlockedCommission;
        return this with { Commission = BlockedCommission };
    }

    /// <summary>Removes the entire commission, including the blocked part, so that it can be burned (control plane 7.4).</summary>
    public StakingPool BurnCommission(out ulong amount)
    {
        amount = Commission;
        return this with { Commission = 0, BlockedCommission = 0 };
    }

    private StakingPool TakeUpCommissionRate(Epoch epoch)
    {
        Epoch[] due = [.. PendingCommissionRates.Keys.TakeWhile(at => at <= epoch)];
        return due.Length == 0 ? this : this with
        {
            CommissionBp = PendingCommissionRates[due[^1]],
            PendingCommissionRates = PendingCommissionRates.RemoveRange(due),
        };
    }
}

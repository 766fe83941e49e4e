using Walrus.Core.Identifiers;
using Walrus.Ledger.Staking;

namespace Walrus.Ledger.Queries;

/// <summary>A node's stake and earnings. Amounts are in FROST.</summary>
/// <param name="Node">The node.</param>
/// <param name="ActivationEpoch">The first epoch that has an exchange rate.</param>
/// <param name="LatestEpoch">
/// The last epoch that the pool advanced to. A pool does not advance while its node is outside the committee.
/// </param>
/// <param name="Balance">The active balance in that epoch, which consists of principals and the stakers' rewards.</param>
/// <param name="Shares">The number of shares that represent the balance.</param>
/// <param name="Rate">The exchange rate of the shares.</param>
/// <param name="RewardsPool">The rewards that have not been paid to stakers yet.</param>
/// <param name="Commission">The operator's commission, including the blocked part.</param>
/// <param name="BlockedCommission">The part of the commission that cannot be collected until voting ends.</param>
/// <param name="CommissionBp">The operator's share of rewards, in basis points.</param>
public sealed record PoolView(
    ObjectId Node,
    Epoch ActivationEpoch,
    Epoch LatestEpoch,
    ulong Balance,
    ulong Shares,
    ExchangeRate Rate,
    ulong RewardsPool,
    ulong Commission,
    ulong BlockedCommission,
    ushort CommissionBp)
{
    internal static PoolView Of(ObjectId node, StakingPool pool) => new(
        node, pool.ActivationEpoch, pool.LatestEpoch, pool.WalBalance, pool.Shares, pool.PresentRate,
        pool.RewardsPool, pool.Commission, pool.BlockedCommission, pool.CommissionBp);
}

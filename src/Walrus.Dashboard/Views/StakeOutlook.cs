using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Queries;

namespace Walrus.Dashboard.Views;

/// <summary>
/// The forecast for a stake, and what the same stake would have earned recently. Both are computed with the ledger's rules.
/// </summary>
/// <param name="Forecast">The forecast effect of the stake.</param>
/// <param name="Epochs">The number of past epochs that are considered.</param>
/// <param name="Earned">The FROST that the stake would have earned in those epochs.</param>
internal sealed record StakeOutlook(StakeForecast Forecast, uint Epochs, ulong Earned)
{
    /// <summary>Computes the outlook. Call this under the replica's lock.</summary>
    /// <exception cref="LedgerException">The ledger would reject the stake.</exception>
    public static StakeOutlook Of(LedgerMachine machine, ObjectId node, ulong amount)
    {
        ArgumentNullException.ThrowIfNull(machine);
        LedgerException.Require(amount <= Genesis.Supply, Reason.EOverflow);
        try
        {
            StakeForecast forecast = machine.ForecastStake(node, amount);
            Epoch since = StakeEarnings.FindFirstRecent(machine, node);
            ulong earned = machine.StakingRewards(node, amount, since, machine.Epoch);
            return new StakeOutlook(forecast, machine.Epoch.Value - since.Value, earned);
        }
        catch (OverflowException)
        {
            // The recent yield of a small pool can be more than a large stake could ever earn.
            throw new LedgerException(Reason.EOverflow);
        }
    }

    /// <summary>Explains why the ledger would reject a stake.</summary>
    public static string Explain(LedgerException refusal) => refusal?.Reason switch
    {
        Reason.EStakeBelowThreshold => "A stake must be at least 1 WAL.",
        Reason.EPoolIsNotActive => "This node no longer accepts stake.",
        Reason.EOverflow => "The amount is too large.",
        null => throw new ArgumentNullException(nameof(refusal)),
        string other => $"The ledger would reject it: {Explorer.Names.OfReason(other)}.",
    };
}

using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Queries;

namespace Walrus.Dashboard.Views;

/// <summary>The forecast for a stake, and what the same stake would have earned lately: computed by the ledger's own rules.</summary>
/// <param name="Forecast">What it would change.</param>
/// <param name="Epochs">Past epochs that are looked at.</param>
/// <param name="Earned">FROST that it would have earned in them.</param>
public sealed record StakeOutlook(StakeForecast Forecast, uint Epochs, ulong Earned)
{
    private const uint MaxEpochs = 10;

    /// <summary>Computes it. Called under the replica's lock.</summary>
    /// <exception cref="LedgerException">The ledger would refuse the stake.</exception>
    public static StakeOutlook Of(LedgerMachine machine, ObjectId node, ulong amount)
    {
        ArgumentNullException.ThrowIfNull(machine);
        StakeForecast forecast = machine.ForecastStake(node, amount);
        uint since =
            Math.Max(machine.FindPool(node)!.ActivationEpoch.Value, machine.Epoch.Value > MaxEpochs ? machine.Epoch.Value - MaxEpochs : 1);
        uint epochs = machine.Epoch.Value > since ? machine.Epoch.Value - since : 0;
        return new StakeOutlook(forecast, epochs, machine.StakingRewards(node, amount, new Epoch(since), machine.Epoch));
    }

    /// <summary>Why the ledger would refuse a stake, in words.</summary>
    public static string Explain(LedgerException refusal) => refusal?.Reason switch
    {
        Reason.EStakeBelowThreshold => "A stake must be at least 1 WAL.",
        Reason.EPoolIsNotActive => "This node no longer accepts stake.",
        Reason.EOverflow => "The amount is too large.",
        null => throw new ArgumentNullException(nameof(refusal)),
        string other => $"The ledger would reject it: {Explorer.Names.OfReason(other)}.",
    };
}

using Walrus.Gateway.Blobs.Renewing;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>
/// Renews endowments that will not be renewed by an upcoming claim. This job never calls the chain, so gas prices and stuck transactions
/// cannot delay it.
/// </summary>
internal sealed class EndowmentRenewer(
    KeeperSettings settings, ChainMonitor monitor, EscrowIndex index, Planner planner, KeeperBlobs blobs, RenewalService renewals) : IJob
{
    public JobOptions Options { get; } = new("keeper_renewals") { RunsBeforeClockMoves = true, RunsAfterClockStep = true };

    public TimeSpan Period => settings.Period;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (monitor.View is not { } view)
            return StepResult.Done;

        List<DueBlob> due = FindDue(planner.ReadMarket(view));
        RenewalResult result = await renewals.RenewAsync(blobs.Payer, due, cancellationToken);
        renewals.ReportBacklog(blobs.Payer.Name, result.StillDue, result.EarliestEnd);
        return result.Renewed > 0 ? StepResult.More : StepResult.FailedIf(result.Failure);
    }

    private List<DueBlob> FindDue(Market market)
    {
        List<DueBlob> due = [];
        foreach (EndowmentEntry entry in index.Endowments)
        {
            if (planner.FindEndWithoutClaim(entry, market) is { } end)
                due.AddRange(blobs.FindDue(entry.Blobs, end));
        }

        return due;
    }
}

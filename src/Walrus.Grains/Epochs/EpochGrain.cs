using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Epochs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;

namespace Walrus.Grains.Epochs;

/// <summary>
/// Drives one epoch (control plane 4.4). It raises an alarm if shard transfers take too long, ends voting halfway through the epoch, and
/// pays subsidies and starts the next epoch at the end. It reads the local replica on every call, so a crash, a duplicate activation or a
/// race with another process costs only a rejected transaction.
/// </summary>
internal sealed partial class EpochGrain(
    LedgerReplica replica, AccountSubmitters submitters, NetworkClock clock, ISiloStatusOracle silos, ILogger<EpochGrain> logger)
    : Grain, IEpochGrain
{
    private readonly OverdueSync _sync = new(replica, submitters, clock, logger);
    private readonly RefusalBackoff<EpochStage> _backoff = new(clock, TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(8));

    public async Task<EpochReport> WakeAsync()
    {
        this.MoveIfCutOff(replica);
        EpochReport report = Inspect();
        if (report.Due is not { } due || due > clock.GetUtcNow() || _backoff.FindWait(report.Stage) is not null)
            return report;
        try
        {
            await TakeStepAsync(report.Stage);
        }
        catch (LedgerRefusedException refused) when (refused.Reason == Reason.EInsufficientBalance)
        {
            _backoff.RecordRefusal();
            MoveToNextProcess();
        }
        catch (LedgerRefusedException)
        {
            // Either another process submitted the step first, or this clock is ahead of the orderer's. Catch up to find out which.
            _backoff.RecordRefusal();
            await replica.CatchUpAsync();
        }

        return Inspect();
    }

    /// <summary>
    /// Migrates the grain to the next process because this process's account is empty, as it is on a host that has not been added yet.
    /// </summary>
    private void MoveToNextProcess()
    {
        SiloAddress[] active = [.. silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Order()];
        if (active.Length < 2)
            return;
        RequestContext.Set(IPlacementDirector.PlacementHintKey, active[(Array.IndexOf(active, silos.SiloAddress) + 1) % active.Length]);
        MigrateOnIdle();
    }

    private Task TakeStepAsync(EpochStage stage) => stage switch
    {
        EpochStage.Syncing => _sync.RaiseAsync(),
        EpochStage.Open => SubmitAsync(new VotingEnd()),
        _ => ChangeEpochAsync(),
    };

    /// <summary>
    /// Pays the subsidies for all storage sold in the epoch, and starts the next epoch. If the subsidies cannot be paid, the epoch changes
    /// without them.
    /// </summary>
    private async Task ChangeEpochAsync()
    {
        if (!replica.Read(static machine => machine.Subsidies.IsInUse))
        {
            await SubmitAsync(new InitiateEpochChange());
            return;
        }

        try
        {
            await SubmitAsync(new ProcessSubsidies(), new InitiateEpochChange());
        }
        // Other rejections, such as for submitting too early, may be transient and must not end the epoch without its subsidies.
        catch (LedgerRefusedException refused) when (refused.Reason is Reason.EInsufficientFundsInPool or Reason.EOverflow)
        {
            await SubmitAsync(new InitiateEpochChange());
            Log.NotSubsidized(logger, Mine, refused.Reason);
        }
    }

    private Task<TransactionEffects> SubmitAsync(params ReadOnlySpan<Command> steps)
    {
        TransactionBuilder transaction = new();
        foreach (Command step in steps)
            transaction.Add(step);
        return submitters.Steps.SubmitAsync(transaction);
    }

    private Epoch Mine => new((uint)this.GetPrimaryKeyLong());

    private EpochReport Inspect()
    {
        EpochStatus status = replica.Read(static machine => machine.EpochStatus);
        if (status.Epoch != Mine)
            return new EpochReport(status.Epoch < Mine ? EpochStage.Future : EpochStage.Over, null);
        return status.Phase.Kind switch
        {
            EpochPhaseKind.ChangeDone => new EpochReport(EpochStage.Open, status.NextDeadline()),
            EpochPhaseKind.NextSelected => new EpochReport(EpochStage.Closing, status.NextDeadline()),
            _ => new EpochReport(EpochStage.Syncing, _sync.FindDue()),
        };
    }

    private static partial class Log
    {
        [LoggerMessage(3, LogLevel.Warning, "Epoch {Epoch} ended without its subsidies, which the ledger refused to pay: {Reason}.")]
        public static partial void NotSubsidized(ILogger logger, Epoch epoch, string reason);
    }
}

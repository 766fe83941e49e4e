using Walrus.Client.Health;
using Walrus.Evm;
using Walrus.Evm.Chains;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Gateway.Keeper.Watching;
using Walrus.Gateway.Keeper.Work;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Gateway.Keeper;

/// <summary>
/// Reads the chain's head and tells the keeper's grain to send the transactions that are due. Separate jobs handle events, stores and
/// renewals.
/// </summary>
internal sealed class KeeperDriver(KeeperSettings settings, ChainMonitor monitor, KeeperHealth health, IGrainFactory grains) : IJob
{
    // Proofs are accepted only while the network and chain clocks agree. A test may advance either clock first, so this job runs both
    // before and after the network's clock moves.
    public JobOptions Options { get; } = new("keeper_transactions")
    {
        Problem = Problems.KeeperFailing,
        StartsAtOnce = true,
        RunsBeforeClockMoves = true,
        RunsAfterClockStep = true,
        MaxBackoffPeriods = settings.IdlePeriods,
    };

    public TimeSpan Period => settings.Period;

    public KeeperReport Report => health.Report;

    public Task<StepResult> StepAsync(CancellationToken cancellationToken) =>
        RunAsync(mustRead: monitor.IsDue || health.AreClocksOff, cancellationToken);

    public Task<StepResult> SettleAsync(CancellationToken cancellationToken) => RunAsync(mustRead: true, cancellationToken);

    /// <summary>Runs one round. The grain checks for work without querying the chain, so most idle rounds send no request.</summary>
    private async Task<StepResult> RunAsync(bool mustRead, CancellationToken cancellationToken)
    {
        try
        {
            ChainView view = mustRead ? await monitor.ReadAsync(cancellationToken) : monitor.View!;
            IKeeperGrain grain = grains.GetGrain<IKeeperGrain>($"{view.Deployment.ChainId}/{settings.Key.Address}");
            health.RoundFailure = await grain.ActAsync().WaitAsync(cancellationToken);
        }
        catch (ChainException)
        {
            // The chain monitor has already recorded the failure.
            health.RoundFailure = null;
        }
        finally
        {
            health.Update();
        }

        return StepResult.FailedIf(monitor.Failure?.Message ?? health.Failure);
    }
}

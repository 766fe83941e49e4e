using Walrus.Evm.Chains;
using Walrus.Grains.Jobs;
using Walrus.Keeper.Books;
using Walrus.Keeper.Watching;
using Walrus.Keeper.Work;

namespace Walrus.Keeper;

/// <summary>Reads the chain, and has the keeper's grain send what is due. Stores and renewals are separate jobs.</summary>
internal sealed class KeeperDriver(KeeperSettings settings, ChainWatch watch, KeeperHealth health, IGrainFactory grains) : IJob
{
    // Proofs pass only while the two clocks agree: before a move if the chain's follows, and after it if the chain's leads.
    public JobOptions Options { get; } = new("keeper_transactions")
    {
        Problem = KeeperHealth.Failing,
        StartsAtOnce = true,
        RunsBeforeClockMoves = true,
        RunsAfterClockStep = true,
        MaxBackoffPeriods = 1,
    };

    public TimeSpan Period => settings.Period;

    public KeeperReport Report => health.Report;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        try
        {
            ChainView view = await watch.ReadAsync(cancellationToken);
            IKeeperGrain grain = grains.GetGrain<IKeeperGrain>($"{view.Deployment.ChainId}/{settings.Key.Address}");
            health.RoundFailure = await grain.ActAsync().WaitAsync(cancellationToken);
        }
        catch (ChainException)
        {
            // The watch has recorded it, and it is reported as a separate problem.
            health.RoundFailure = null;
        }
        finally
        {
            health.Update();
        }

        return StepResult.FailedIf(health.Failure);
    }
}

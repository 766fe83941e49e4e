using Microsoft.Extensions.Hosting;
using Walrus.Evm.Chains;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Keeper.Books;
using Walrus.Keeper.Watching;
using Walrus.Keeper.Work;

namespace Walrus.Keeper;

/// <summary>Runs the keeper's rounds. Stores have rounds of their own, so that a large one cannot let the light client freeze.</summary>
internal sealed class KeeperDriver(
    KeeperSettings settings, ChainWatch watch, OrderStorer storer, KeeperHealth health, IGrainFactory grains,
    LedgerReplica replica, ClockDriver driver, NetworkClock clock)
    : BackgroundService
{
    private readonly SemaphoreSlim _acting = new(1, 1), _storing = new(1, 1);

    public KeeperReport Report => health.Report;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        // Proofs pass only while the two clocks agree: before a move if the chain's follows, and after it if the chain's leads.
        driver.BeforeAdvance.Enqueue(ActAsync);
        driver.AfterStep.Enqueue(ActAsync);
        return base.StartAsync(cancellationToken);
    }

    public override void Dispose()
    {
        _acting.Dispose();
        _storing.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitForPositionAsync(1, stoppingToken);
        await Task.WhenAll(RepeatAsync(ActAsync, stoppingToken), RepeatAsync(StoreAsync, stoppingToken));
    }

    private static async Task<string?> RunAsync(SemaphoreSlim turn, Func<Task<string?>> round, CancellationToken cancellationToken)
    {
        await turn.WaitAsync(cancellationToken);
        try
        {
            return await round();
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            return failure.Message;
        }
        finally
        {
            turn.Release();
        }
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> round, CancellationToken stopping)
    {
        while (true)
        {
            await round(stopping);
            await Task.Delay(settings.Period, clock.Underlying, stopping);
        }
    }

    private async Task StoreAsync(CancellationToken cancellationToken) =>
        health.StoreFailure = await RunAsync(_storing, () => storer.RunAsync(cancellationToken), cancellationToken);

    private async Task ActAsync(CancellationToken cancellationToken) =>
        health.RoundFailure = await RunAsync(_acting, () => ReadAndActAsync(cancellationToken), cancellationToken);

    private async Task<string?> ReadAndActAsync(CancellationToken cancellationToken)
    {
        try
        {
            ChainView view = await watch.ReadAsync(cancellationToken);
            return await grains.GetGrain<IKeeperGrain>($"{view.Deployment.ChainId}/{settings.Key.Address}")
                .ActAsync().WaitAsync(cancellationToken);
        }
        catch (ChainException)
        {
            // The watch keeps it, and it is a problem of its own.
            return null;
        }
        finally
        {
            health.Update();
        }
    }
}

using Microsoft.Extensions.Hosting;
using Walrus.Grains.Time;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Starts the ledger's orderer once the silo is running, so that a new network is founded before the first request. It starts the orderer
/// again when blocks stop arriving, so that an idle network replaces a dead or frozen orderer.
/// </summary>
internal sealed class LedgerStarter(
    ILedgerOrderer orderer, LedgerReplica replica, NetworkClock clock, LedgerSequencerOptions options) : BackgroundService
{
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await orderer.StartAsync(cancellationToken);
        await base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        TimeSpan silence = 1.5 * options.IdleBlock;
        while (!stoppingToken.IsCancellationRequested)
        {
            long begin = clock.Underlying.GetTimestamp();
            using CancellationTokenSource limit = new(silence, clock.Underlying);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stoppingToken);
            await replica.NextMove().WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // If the wait took much longer than its timeout, this process itself was paused.
            if (!limit.IsCancellationRequested || stoppingToken.IsCancellationRequested
                || clock.Underlying.GetElapsedTime(begin) > 1.5 * silence)
                continue;
            replica.RecordSilence(new TimeoutException($"no block came for {silence.TotalSeconds:0} s."));
            using CancellationTokenSource start = new(silence, clock.Underlying);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(start.Token, stoppingToken);
            await orderer.StartAsync(stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}

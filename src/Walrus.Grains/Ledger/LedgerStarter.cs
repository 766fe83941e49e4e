using Microsoft.Extensions.Hosting;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Starts the ledger's orderer once the silo is running, so that a new network is founded before the first request. It starts the orderer
/// again when blocks stop arriving, so that an idle network replaces a dead or frozen orderer.
/// </summary>
internal sealed class LedgerStarter(
    ILedgerOrderer orderer, LedgerReplica replica, NetworkClock clock, LedgerSequencerOptions options) : IWakingJob, IHostedService
{
    private Task _moved = Task.CompletedTask;
    private long _waitingSince;

    public JobOptions Options { get; } = new("orderer_watch") { NeedsLedger = false };

    public Task NextWakeUp() => replica.NextMove();

    public Task StartAsync(CancellationToken cancellationToken) => orderer.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        TimeSpan silence = 1.5 * options.IdleBlock;
        // Report the orderer as silent only if the wait really timed out. A much shorter wait was ended by a new block. A much longer wait
        // means that this process itself was paused.
        if (!_moved.IsCompleted && clock.Underlying.GetElapsedTime(_waitingSince) / silence is > 0.5 and <= 1.5)
        {
            replica.RecordSilence(new TimeoutException($"no block came for {silence.TotalSeconds:0} s."));
            using CancellationTokenSource limit = new(silence, clock.Underlying);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
            await orderer.StartAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        (_moved, _waitingSince) = (replica.NextMove(), clock.Underlying.GetTimestamp());
        return StepResult.DueIn(silence, clock.Underlying);
    }
}

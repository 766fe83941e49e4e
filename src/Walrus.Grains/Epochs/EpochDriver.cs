using Walrus.Core.Identifiers;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Grains.Epochs;

/// <summary>Wakes the current epoch's grain at startup, when the ledger advances, and when the epoch's next step is due.</summary>
internal sealed class EpochDriver(LedgerReplica replica, LedgerWakeUps wakeUps, IGrainFactory grains, NetworkClock clock) : IWakingJob
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1), LaterRetry = TimeSpan.FromSeconds(1);

    private long _retriedPosition;

    public JobOptions Options { get; } = new("epochs") { RetriesOnWakeUp = true };

    // The period also sets the first retry delay. Keep it short, because short epochs leave only a second or two to start a challenge.
    public TimeSpan Period => TimeSpan.FromMilliseconds(250);

    public Task NextWakeUp() => wakeUps.Next();

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        long position = replica.Position;
        Epoch current = replica.Read(static machine => machine.Epoch);
        EpochReport report = await grains.GetGrain<IEpochGrain>(current.Value).WakeAsync();
        TimeSpan wait = report.Due is { } due ? due - clock.GetUtcNow() : MaxWait;
        if (wait > TimeSpan.Zero)
            return StepResult.DueIn(wait < MaxWait ? wait : MaxWait, clock);

        // The epoch should have advanced by now, so try again soon. This cannot flood the ledger, because the grain has its own backoff.
        TimeSpan retry = position == _retriedPosition ? LaterRetry : Period;
        _retriedPosition = position;
        return StepResult.DueIn(retry, clock.Underlying);
    }
}

using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Json;
using Walrus.Ledger;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.History;

/// <summary>
/// Records the end of each epoch, and this process's incidents. A history that cannot be written is logged and shown with the job, but it
/// is not a health problem, because nothing depends on it.
/// </summary>
internal sealed partial class HistoryJob(
    EpochArchive epochs, IncidentRecorder incidents, ProofBook proofs, Expulsions expulsions, LedgerReplica replica, NetworkClock clock,
    HealthRegistry health, IHostApplicationLifetime lifetime, ILogger<HistoryJob> logger) : IWakingJob, IHostedService
{
    private const uint MaxEpochsBack = 30;

    // A block's events reach the event log a moment after the block.
    private const int MaxAttempts = 5;

    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1), WriteLimit = TimeSpan.FromSeconds(5);

    private Task _writing = Task.CompletedTask;
    private uint? _epoch;
    private int _attempts;
    private long? _observedAt;
    private volatile string? _failure;

    public JobOptions Options { get; } = new("history") { IsReportedElsewhere = true, RunsBeforeClockMoves = true, IsAlsoPeriodic = true };

    public TimeSpan Period => Pace;

    public string? Progress => _failure is null ? null : "failed to read or write its files; see the log";

    public Task NextWakeUp() => replica.NextMove();

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => WriteAsync(() =>
    {
        incidents.Save(isStopped: true);
        return Task.CompletedTask;
    });

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        bool isNewEpoch = replica.Read(static machine => machine.Epoch.Value) != _epoch;
        if (isNewEpoch)
            await TryAsync(() => FollowEpochsAsync(cancellationToken));

        // The parts of a stopping process report problems that are no incidents.
        bool isDue = isNewEpoch || _observedAt is not { } observedAt || clock.Underlying.GetElapsedTime(observedAt) >= Pace / 2;
        if (isDue && !lifetime.ApplicationStopping.IsCancellationRequested)
        {
            _observedAt = clock.Underlying.GetTimestamp();
            incidents.Observe();
            await WriteAsync(() =>
            {
                if (incidents.SaveIfDue())
                    _failure = null;
                return Task.CompletedTask;
            });
        }

        return StepResult.Done;
    }

    /// <summary>Notes what has just begun or ended, which would otherwise get a date after the jump of a development clock.</summary>
    public Task<StepResult> SettleAsync(CancellationToken cancellationToken)
    {
        health.Check();
        _observedAt = null;
        return StepAsync(cancellationToken);
    }

    private static int CountMovedShards(LedgerMachine machine) => machine.CurrentCommittee.Members
        .Sum(member => member.Shards.Except(machine.PreviousCommittee?.Find(member.Node)?.Shards ?? []).Count());

    private async Task FollowEpochsAsync(CancellationToken cancellationToken)
    {
        (uint current, ulong stored, int moved) =
            replica.Read(static machine => (machine.Epoch.Value, machine.CertifiedBytes, CountMovedShards(machine)));
        uint? before = _epoch;
        EpochReportBody? held = null;
        bool waits = false;
        try
        {
            waits = current > 1 && await epochs.FindEndAsync(current - 1, cancellationToken) is null && ++_attempts < MaxAttempts;
            if (!waits)
            {
                held = await FindHeldAsync(current, Math.Max(before ?? 0, current - Math.Min(current, MaxEpochsBack)), cancellationToken);
                await expulsions.FollowAsync(current, cancellationToken);
            }
        }
        finally
        {
            // Even if the events cannot be read, the ledger still knows who has failed the last challenge.
            if (!waits)
            {
                (_epoch, _attempts) = (current, 0);
                proofs.Follow(current, held);
            }
        }

        if (!waits && before == current - 1)
            await WriteAsync(() => epochs.MarkAsync(current - 1, stored, moved, cancellationToken));
    }

    /// <summary>Returns the newest epoch from <paramref name="oldest"/> on whose challenge counted.</summary>
    private async Task<EpochReportBody?> FindHeldAsync(uint current, uint oldest, CancellationToken cancellationToken)
    {
        for (uint next = current; next > oldest && await epochs.FindAsync(next - 1, cancellationToken) is { } epoch; next--)
        {
            if (epoch.Challenge == EpochReportBody.Held)
                return epoch;
        }

        return null;
    }

    /// <summary>
    /// Writes a file, unless an earlier write still hangs. This job also follows the proofs, and must go on while a disk does not respond.
    /// </summary>
    private async Task WriteAsync(Func<Task> write)
    {
        if (!_writing.IsCompleted)
            return;
        _writing = Task.Run(() => TryAsync(write));
        try
        {
            await _writing.WaitAsync(WriteLimit, clock.Underlying);
        }
        catch (TimeoutException)
        {
            Report("The disk of the data folder does not respond.");
        }
    }

    private async Task TryAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or EventsUnreadableException)
        {
            Report(exception.Message);
        }
    }

    private void Report(string failure)
    {
        if (_failure != failure)
            LogFailure(logger, failure);
        _failure = failure;
    }

    [LoggerMessage(1, LogLevel.Warning, "The history of incidents and epochs is incomplete. Nothing else is affected. {Cause}")]
    private static partial void LogFailure(ILogger logger, string cause);
}

using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Epochs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;

namespace Walrus.Grains.Epochs;

/// <summary>Wakes the current epoch's grain at startup, when the ledger advances, and when the epoch's next step is due.</summary>
internal sealed partial class EpochDriver(
    LedgerReplica replica, LedgerWakeUps wakeUps, IGrainFactory grains, NetworkClock clock, ILogger<EpochDriver> logger) : BackgroundService
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    // The first retry comes soon, because a round of a short epoch must open within a second or two.
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(250), LaterRetry = TimeSpan.FromSeconds(1);

    // If its process dies or is partitioned, the grain is reactivated on another silo within this time.
    private static readonly TimeSpan NormalOutage = TimeSpan.FromSeconds(30);

    private long? _failingSince;
    private bool _isLogged;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitForPositionAsync(1, stoppingToken);
        bool isRetrying = false;
        while (!stoppingToken.IsCancellationRequested)
        {
            Task moved = wakeUps.Next();
            TimeSpan? untilDue = await WakeAsync(stoppingToken);
            using CancellationTokenSource awake = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
            TimeProvider time = untilDue is null ? clock.Underlying : clock;
            Task pause = Task.Delay(untilDue ?? (isRetrying ? LaterRetry : FirstRetry), time, awake.Token);
            isRetrying = await Task.WhenAny(moved, pause) == pause && untilDue is null;
            await awake.CancelAsync();
        }
    }

    /// <summary>Wakes the grain. Returns the network time until the next step, or null if a step must be retried.</summary>
    private async Task<TimeSpan?> WakeAsync(CancellationToken stopping)
    {
        Epoch current = replica.Read(static machine => machine.Epoch);
        try
        {
            EpochReport report = await grains.GetGrain<IEpochGrain>(current.Value).WakeAsync();
            (_failingSince, _isLogged) = (null, false);
            TimeSpan wait = report.Due is { } due ? due - clock.GetUtcNow() : MaxWait;
            // A step that is still due was rejected by the ledger. Waking the grain again is harmless, because it applies its own backoff.
            return wait <= TimeSpan.Zero
                ? null
                : TimeSpan.FromTicks(Math.Clamp(wait.Ticks, TimeSpan.TicksPerMillisecond, MaxWait.Ticks));
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            _failingSince ??= clock.GetTimestamp();
            if (!_isLogged && (!LostActor.IsLost(failure) || clock.GetElapsedTime(_failingSince.Value) > NormalOutage))
            {
                Log.NotWoken(logger, current, failure.Message);
                _isLogged = true;
            }

            return null;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The grain of epoch {Epoch} could not be woken, and the call will be retried: {Reason}")]
        public static partial void NotWoken(ILogger logger, Epoch epoch, string reason);
    }
}

using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Placement;

/// <summary>
/// Tells a caller that can do without an actor when to stop waiting for it. A frozen process stays a member of the cluster for 15 seconds,
/// and blocks the calls to its own actors, and to all new actors whose entries belong in its part of the directory.
/// </summary>
/// <remarks>
/// A late response alone proves nothing on a busy machine. So a caller stops waiting only if another process also ignores a ping, which
/// never happens on a single server.
/// </remarks>
/// <param name="ping">Completes when every other process of the cluster has responded.</param>
internal sealed class SilentProcesses(Func<Task> ping, NetworkClock clock)
{
    private const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    // The wait for a ping is counted in steps, so that a pause of this process is not blamed on another.
    private const int StepsForPing = 8;

    private readonly Lock _lock = new();
    private (Task Ping, Task<bool> IsIgnored, long StartedAt)? _latest;

    private TimeSpan Step => clock.Deadlines.ActorCall;

    /// <summary>Creates an instance for a process without peers, whose callers always wait.</summary>
    public static SilentProcesses None(NetworkClock clock) => new(static () => Task.CompletedTask, clock);

    public static SilentProcesses Of(IGrainFactory grains, ISiloStatusOracle silos, NetworkClock clock)
    {
        return new SilentProcesses(PingAsync, clock);

        // Every release answers this call, and it needs no entry in the directory.
        Task PingAsync() =>
            silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Except([silos.SiloAddress]).ToArray() is [_, ..] others
                ? grains.GetGrain<IManagementGrain>(0).GetRuntimeStatistics(others)
                : Task.CompletedTask;
    }

    /// <summary>Waits for a call. Returns false, and leaves the call running, if it is late while a process is silent.</summary>
    /// <param name="call">The call. The caller observes its result.</param>
    /// <param name="isPatient">Whether the call gets a second, because it is often slow or its fallback is costly.</param>
    public async Task<bool> WaitForAsync(Task call, bool isPatient = false)
    {
        for (TimeSpan wait = isPatient ? clock.Deadlines.SlowActorCall : Step; !call.IsCompleted; wait = Step)
        {
            await call.WaitAsync(wait, clock.Underlying).ConfigureAwait(Quietly);
            if (call.IsCompleted)
                break;
            Task<bool> isIgnored = SharePing();
            await Task.WhenAny(call, isIgnored);
            if (!call.IsCompleted && await isIgnored)
                return false;
        }

        return true;
    }

    /// <summary>Also gives up after a few seconds, because a process that has thawed may have left work undone.</summary>
    public async Task<bool> WaitBrieflyForAsync(Task call)
    {
        Task limited = call.WaitAsync(5 * clock.Deadlines.SlowActorCall, clock.Underlying);
        limited.Ignore();
        await WaitForAsync(limited, isPatient: true);
        return call.IsCompleted;
    }

    /// <summary>An ignored ping counts until it ends, so a frozen process delays only the first callers.</summary>
    private Task<bool> SharePing()
    {
        lock (_lock)
        {
            if (_latest is not { } latest || (latest.Ping.IsCompleted && clock.Underlying.GetElapsedTime(latest.StartedAt) >= 2 * Step))
            {
                Task sent = Task.Run(ping);
                sent.Ignore();
                _latest = latest = (sent, Task.Run(() => IsIgnoredAsync(sent)), clock.Underlying.GetTimestamp());
            }

            return latest.IsIgnored;
        }
    }

    private async Task<bool> IsIgnoredAsync(Task sent)
    {
        for (int step = 0; step < StepsForPing && !sent.IsCompleted; step++)
            await sent.WaitAsync(Step, clock.Underlying).ConfigureAwait(Quietly);
        return !sent.IsCompletedSuccessfully;
    }
}

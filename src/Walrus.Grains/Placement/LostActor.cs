using Walrus.Grains.Ledger;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Placement;

/// <summary>Calls of an actor whose process may end under them. The next call finds the actor in another process.</summary>
public static class LostActor
{
    // Covers the missed probes after which a silent machine is declared dead, and one more call.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Whether the failure is one of the cluster, and says nothing of what the actor did. Silos that do not know each other yet may
    /// each activate the same actor: the orderer that finds the journal's lock taken is the one too many. A call that this process did not
    /// cancel is cancelled by the cluster when it finds no place for the actor in time.
    /// </summary>
    public static bool IsLost(Exception failure) =>
        failure is OrleansException or TimeoutException or OperationCanceledException or JournalLockedException;

    /// <summary>
    /// Ends an actor that serves the whole cluster after this call, if its process cannot follow the ledger. It would answer from stale
    /// state for as long as it was called. A later call starts it elsewhere.
    /// </summary>
    internal static void MoveIfCutOff(this IGrainBase grain, LedgerReplica replica)
    {
        if (replica.Following.Trouble is not null)
            grain.DeactivateOnIdle();
    }

    /// <summary>Calls until there is an answer, for half a minute; only for what may be done twice.</summary>
    public static async Task<T> RepeatAsync<T>(Func<Task<T>> call, TimeProvider time, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(call);
        ArgumentNullException.ThrowIfNull(time);
        long started = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await call().WaitAsync(cancellation);
            }
            catch (Exception lost) when (IsLost(lost) && !cancellation.IsCancellationRequested && time.GetElapsedTime(started) < Limit)
            {
                await Task.Delay(Pause, time, cancellation);
            }
        }
    }
}

/// <summary>Lets one log line a minute through. During an outage, every request fails for the same reason.</summary>
internal sealed class LogThrottle(TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private long? _last;

    public bool IsDue()
    {
        lock (_lock)
        {
            if (_last is { } last && time.GetElapsedTime(last) < Period)
                return false;
            _last = time.GetTimestamp();
            return true;
        }
    }
}

using Orleans.Runtime.GrainDirectory;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Placement;

/// <summary>
/// Helpers for calling an actor whose process may die during the call. The next call then finds the actor in another process.
/// </summary>
internal static class LostActor
{
    // This is long enough for an unresponsive machine to miss its probes and be declared dead, and for one more call after that.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Returns whether a failure came from the cluster, in which case the outcome of the call is unknown. This includes a locked journal,
    /// because silos that have not discovered each other yet may activate duplicate orderers. It also includes cancellations that this
    /// process did not request, which occur when the cluster cannot place the actor in time.
    /// </summary>
    public static bool IsLost(Exception failure) =>
        failure is OrleansException or TimeoutException or OperationCanceledException or JournalLockedException;

    /// <summary>
    /// Deactivates a cluster-wide actor after this call if its process cannot follow the ledger. Otherwise, the actor would serve stale
    /// state for as long as it kept receiving calls. A later call activates it elsewhere.
    /// </summary>
    internal static void MoveIfCutOff(this IGrainBase grain, LedgerReplica replica)
    {
        if (replica.Following.Trouble is not null)
            grain.DeactivateOnIdle();
    }

    /// <summary>
    /// Makes the next call look the actor up in the directory. Orleans activates an actor on the silo that the caller's cache names, so an
    /// actor that has left a process would otherwise return to it with every call.
    /// </summary>
    internal static T ForgetAddress<T>(this T grain, IGrainDirectoryCache? cache) where T : IAddressable
    {
        if (grain is GrainReference reference)
            cache?.Remove(reference.GrainId);

        return grain;
    }

    /// <summary>Retries a call for up to 30 seconds until it gets a response. Use it only for idempotent calls.</summary>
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
            catch (Exception ex) when (IsLost(ex) && !cancellation.IsCancellationRequested && time.GetElapsedTime(started) < Limit)
            {
                await Task.Delay(Pause, time, cancellation);
            }
        }
    }
}

/// <summary>Limits logging to one message a minute, because every request fails for the same reason during an outage.</summary>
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

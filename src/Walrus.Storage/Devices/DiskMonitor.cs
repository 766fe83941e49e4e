using System.Diagnostics;

namespace Walrus.Storage.Devices;

/// <summary>
/// Detects a hung disk from the age of its pending calls. Reads and writes are tracked separately, because a frozen file system still
/// serves reads. No member accesses the disk. This class is thread-safe.
/// </summary>
/// <param name="hangTimeout">How long a call may take before the disk counts as hung.</param>
internal sealed class DiskMonitor(TimeSpan hangTimeout)
{
    /// <summary>The default timeout, which is long enough for a hard disk to spin up.</summary>
    public static readonly TimeSpan DefaultHangTimeout = TimeSpan.FromSeconds(15);

    // A disk call cannot be canceled, and holds its thread and buffers. New calls therefore wait once a pending call is this old.
    private static readonly TimeSpan SlowCall = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public PendingCalls Reads { get; } = new();

    public PendingCalls Writes { get; } = new();

    public TimeSpan LongestWait => TimeSpan.FromTicks(Math.Max(Reads.LongestWait.Ticks, Writes.LongestWait.Ticks));

    public bool IsHung => LongestWait >= hangTimeout;

    /// <summary>Waits while an earlier call is slow. Returns false if the disk hangs for this kind of access.</summary>
    public async ValueTask<bool> WaitUntilResponsiveAsync(FileAccess access, CancellationToken cancellationToken)
    {
        while (true)
        {
            TimeSpan wait = access == FileAccess.Read ? Reads.LongestWait : LongestWait;
            if (wait >= hangTimeout)
                return false;
            if (wait < SlowCall)
                return true;
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }
    }
}

/// <summary>Tracks the pending disk calls of one kind. This class is thread-safe.</summary>
internal sealed class PendingCalls
{
    private readonly Lock _lock = new();
    private readonly LinkedList<long> _startTimes = [];

    /// <summary>
    /// How long the oldest pending call has been the oldest, or zero if no call is pending. Measuring from that moment excludes time spent
    /// queued on a busy disk. The completion of a later call does not reset the value, because the cache still serves reads while the disk
    /// hangs.
    /// </summary>
    public TimeSpan LongestWait
    {
        get
        {
            lock (_lock)
                return _startTimes.First is { } oldest ? Stopwatch.GetElapsedTime(oldest.Value) : TimeSpan.Zero;
        }
    }

    /// <summary>Tracks a call until the result is disposed.</summary>
    public PendingCall Begin()
    {
        lock (_lock)
            return new PendingCall(this, _startTimes.AddLast(Stopwatch.GetTimestamp()));
    }

    private void End(LinkedListNode<long> call)
    {
        lock (_lock)
        {
            if (call is { Previous: null, Next: { } next })
                next.Value = Stopwatch.GetTimestamp();
            _startTimes.Remove(call);
        }
    }

    internal readonly struct PendingCall(PendingCalls calls, LinkedListNode<long> call) : IDisposable
    {
        public void Dispose() => calls.End(call);
    }
}

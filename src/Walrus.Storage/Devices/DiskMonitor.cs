using System.Diagnostics;

namespace Walrus.Storage.Devices;

/// <summary>
/// Notices that a disk hangs, from the age of the calls that have not returned. Reads and writes are tracked separately, because a frozen
/// file system still serves reads. No member waits for the disk itself. Safe for concurrent use.
/// </summary>
/// <param name="hangTimeout">How long a call may take before the disk counts as hung.</param>
internal sealed class DiskMonitor(TimeSpan hangTimeout)
{
    /// <summary>Long enough for a hard disk to spin up.</summary>
    public static readonly TimeSpan DefaultHangTimeout = TimeSpan.FromSeconds(15);

    // A call to a disk cannot be canceled, and keeps its thread and its buffers. So new calls wait behind one that is this old.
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

/// <summary>The calls of one kind that a disk has not answered yet. Safe for concurrent use.</summary>
internal sealed class PendingCalls
{
    private readonly Lock _lock = new();
    private readonly LinkedList<long> _startTimes = [];

    /// <summary>
    /// For how long the oldest call has been the oldest; zero if there is none. Time in the queue of a busy disk does not count. The end of
    /// a later call changes nothing, because the cache still answers while the disk hangs.
    /// </summary>
    public TimeSpan LongestWait
    {
        get
        {
            lock (_lock)
                return _startTimes.First is { } oldest ? Stopwatch.GetElapsedTime(oldest.Value) : TimeSpan.Zero;
        }
    }

    /// <summary>Counts a call until the result is disposed.</summary>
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

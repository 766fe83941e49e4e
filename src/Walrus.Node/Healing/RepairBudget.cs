using Walrus.Client.Work;
using Walrus.Core.Buffers;

namespace Walrus.Node.Healing;

/// <summary>
/// Admits the repairs of all nodes in a process in FIFO order. Repairs share a fixed amount of memory, are throttled during user traffic or
/// on a slow network, and pause during a storage challenge or a restore.
/// </summary>
internal sealed class RepairBudget(Func<bool> isPaused, TimeProvider time) : IDisposable
{
    public const int MaxBlobs = 100, MinBlobs = 4, BlobsBesideUsers = 16;

    public static readonly long MaxBytes = MemoryPlan.Current.RepairBytes;

    private static readonly long BytesBesideUsers = MaxBytes / 4;
    private static readonly TimeSpan UserMemory = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SlowStep = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Queue<(long Bytes, TaskCompletionSource Turn)> _waiting = new();

    // Repairs have their own work pool, so that user requests never queue behind them.
    private readonly BoundedWork _allCores = new();
    private readonly BoundedWork _halfTheCores = BoundedWork.KeepingThreads(Math.Max(1, Environment.ProcessorCount / 2));
    private ITimer? _timer;
    private long _usersUntil = long.MinValue;
    private long _bytes;
    private int _blobs;
    private int _blobLimit = BlobsBesideUsers;

    /// <summary>Whether the process is stopping.</summary>
    public bool IsStopped { get; private set; }

    public TimeProvider Time => time;

    public StalledDisks Stalls { get; } = new(time);

    private bool HasUsers => time.GetTimestamp() < Volatile.Read(ref _usersUntil);

    /// <summary>Records that a user has just read or written.</summary>
    public void RecordUser() =>
        Volatile.Write(ref _usersUntil, time.GetTimestamp() + (long)(UserMemory.TotalSeconds * time.TimestampFrequency));

    /// <summary>
    /// Runs one step of a blob's repair, and passes it the pool to compute on. A step that exceeds the budget runs alone.
    /// </summary>
    /// <param name="bytes">The memory that the step needs.</param>
    public async Task RunAsync(long bytes, Func<BoundedWork, Task> step)
    {
        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(IsStopped, this);
            _waiting.Enqueue((bytes, turn));
        }

        Admit();
        await turn.Task;
        long started = time.GetTimestamp();
        try
        {
            await step(HasUsers ? _halfTheCores : _allCores);
        }
        finally
        {
            Release(bytes, wasSlow: time.GetElapsedTime(started) > SlowStep);
        }
    }

    /// <summary>
    /// Yields during a long check of complete blobs. Such a check needs no budget, but must not block a thread or compete with a challenge.
    /// </summary>
    public async Task GiveWayAsync()
    {
        await Task.Yield();
        while (!IsStopped && isPaused())
            await Task.Delay(Recheck, time);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            IsStopped = true;
            _timer?.Dispose();
            while (_waiting.TryDequeue(out var waiter))
                waiter.Turn.SetCanceled();
        }

        _allCores.Dispose();
        _halfTheCores.Dispose();
    }

    private void Release(long bytes, bool wasSlow)
    {
        lock (_lock)
        {
            _bytes -= bytes;
            _blobs--;
            // Lower the concurrency after a slow step, because additional requests only time out once a link or a disk is saturated.
            _blobLimit = Math.Clamp(wasSlow ? _blobLimit * 3 / 4 : _blobLimit + 1, MinBlobs, MaxBlobs);
        }

        Admit();
    }

    private void Admit()
    {
        bool mayStart = !IsStopped && !isPaused();
        lock (_lock)
        {
            while (mayStart && _waiting.TryPeek(out var next) && Fits(next.Bytes))
            {
                _bytes += next.Bytes;
                _blobs++;
                _waiting.Dequeue().Turn.SetResult();
            }

            if (IsStopped)
                return;

            // The end of a pause is not signaled, so a timer polls for it.
            _timer ??= time.CreateTimer(_ => Task.Run(Admit).Ignore(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(_waiting.Count > 0 ? Recheck : Timeout.InfiniteTimeSpan, Recheck);
        }
    }

    private bool Fits(long bytes)
    {
        (long maxBytes, int maxBlobs) = HasUsers ? (BytesBesideUsers, Math.Min(_blobLimit, BlobsBesideUsers)) : (MaxBytes, _blobLimit);
        return _blobs == 0 || (_blobs < maxBlobs && _bytes + bytes <= maxBytes);
    }
}

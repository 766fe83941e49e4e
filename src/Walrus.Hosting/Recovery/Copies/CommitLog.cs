using Microsoft.Extensions.Logging;
using Walrus.Grains.Ledger;
using Walrus.Storage;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Makes requests wait until enough recovery copies have their changes. Requests that arrive together form a batch, which waits for the
/// next recovery point. Each copy appends that point's record to its log. Decision 0066 explains the design.
/// </summary>
/// <remarks>Any thread may wait. <see cref="RecoveryCopies"/> makes all other calls, one at a time.</remarks>
internal sealed partial class CommitLog(CopySource source, ILogger<CommitLog> logger) : ICommitLog
{
    private const long Unknown = long.MaxValue;

    // Falling behind this often is a problem, even if the disks catch up soon each time.
    private const int RepeatedStalls = 3;
    private static readonly TimeSpan StallMemory = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly List<Batch> _batches = [];
    private readonly Queue<long> _stalls = [];
    private volatile Quorum? _quorum;
    private volatile bool _isBehind;
    private Batch? _open;

    // The first point with the current sequence number. Later ones only add empty blocks.
    private RecoveryPoint? _recorded;
    private long _previousCheckpoint = Unknown, _unprotected;

    /// <summary>The disks that hold a copy, and the number of them that must have a change.</summary>
    private sealed record Quorum(DiskCopy[] Copies, int Needed)
    {
        /// <summary>The sequence number that enough copies have reached.</summary>
        public long Durable => Copies.Select(static copy => copy.Durable).OrderDescending().ElementAtOrDefault(Needed - 1);
    }

    private sealed class Batch() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Sequence { get; set; } = Unknown;
    }

    public CommitBacklog Backlog { get; } = new();

    /// <summary>Takes a recovery point for the waiting requests. It must not throw.</summary>
    public Func<Task> Flush { get; set; } = static () => Task.CompletedTask;

    public bool IsCurrent => !_isBehind && _quorum is { Durable: > 0 };

    /// <summary>Whether requests are answered without waiting, now or again and again, because too few copies respond.</summary>
    public bool HasWindow
    {
        get
        {
            lock (_lock)
                return _isBehind || (_stalls.Count == RepeatedStalls && source.Time.GetElapsedTime(_stalls.Peek()) < StallMemory);
        }
    }

    public async Task WaitAsync()
    {
        if (_quorum is { Needed: 0 })
            return;
        if (_isBehind)
        {
            Interlocked.Increment(ref _unprotected);
            return;
        }

        Task copied = Join();
        await copied.WaitAsync(source.Limits.CommitWait, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!copied.IsCompleted)
            FallBehind();
    }

    /// <summary>Sets the copies that count. If none is needed, requests do not wait.</summary>
    public void UseCopies(DiskCopy[] copies, int needed)
    {
        _quorum = new Quorum(copies, needed);
        Release();
    }

    /// <summary>Takes a recovery point, and tells the requests that were already waiting which point has their changes.</summary>
    public async Task<RecoveryPoint?> TakeAsync(Func<Task<RecoveryPoint?>> take, CancellationToken cancellationToken)
    {
        List<Batch> covered;
        lock (_lock)
            (_open, covered) = (null, _batches.FindAll(static batch => batch.Sequence == Unknown));

        if (await take() is not { } point)
            return null;
        if (point.Stamp != _recorded?.Stamp)
            await RecordAsync(point, cancellationToken);
        if (point.IsComplete && covered.Count > 0)
        {
            Backlog.Wanted = point.Stamp.Sequence;
            lock (_lock)
                covered.ForEach(batch => batch.Sequence = point.Stamp.Sequence);
            Release();
        }

        return point;
    }

    /// <summary>Lets requests wait again if enough copies have finished the previous checkpoint by the time of this one.</summary>
    public void CatchUp(RecoveryPoint? checkpoint)
    {
        lock (_lock)
        {
            if (_isBehind && !(_quorum is { Needed: > 0 } quorum && quorum.Durable < _previousCheckpoint))
            {
                _isBehind = false;
                LogCaughtUp(Interlocked.Exchange(ref _unprotected, 0));
            }

            _previousCheckpoint = checkpoint is { IsComplete: true } ? checkpoint.Stamp.Sequence : Unknown;
        }
    }

    /// <summary>Answers the requests whose changes have reached enough copies. Any thread may call this.</summary>
    public void Release()
    {
        lock (_lock)
        {
            if (_batches is [] || _quorum is not { } quorum)
                return;
            long durable = quorum.Needed == 0 ? Unknown : quorum.Durable;
            _batches.RemoveAll(batch => batch.Sequence <= durable && batch.TrySetResult());
        }
    }

    private Task Join()
    {
        lock (_lock)
        {
            if (_open is not { Task.IsCompleted: false })
            {
                _batches.Add(_open = new Batch());
                ThreadPool.UnsafeQueueUserWorkItem(static log => _ = log.Flush(), this, preferLocal: false);
            }

            return _open.Task;
        }
    }

    private void FallBehind()
    {
        lock (_lock)
        {
            if (!_isBehind)
            {
                LogBehind();
                _stalls.Enqueue(source.Time.GetTimestamp());
                if (_stalls.Count > RepeatedStalls)
                    _stalls.Dequeue();
            }

            (_isBehind, _previousCheckpoint) = (true, Unknown);
            _batches.RemoveAll(static batch => batch.TrySetResult());
        }
    }

    private async Task RecordAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        Backlog.Forget(_quorum!.Copies.Select(static copy => copy.Durable).DefaultIfEmpty().Min());
        try
        {
            // A point can be missing here if an earlier call failed.
            Backlog.Add(
                _recorded?.Stamp.Next() == point.Stamp
                    ? await CopyChange.RecordAsync(_recorded, point, source.Journal, cancellationToken)
                    : null);
        }
        catch (Exception ex) when (ex is IOException or StorageException)
        {
            // The checkpoint reads the same files, and reports the failure.
            Backlog.Add(null);
        }

        _recorded = point;
    }

    [LoggerMessage(1, LogLevel.Warning, "Too few disks have responded, so requests no longer wait for the commit log.")]
    private partial void LogBehind();

    [LoggerMessage(2, LogLevel.Warning, "The commit log has caught up. Further requests that did not wait for it: {Requests}.")]
    private partial void LogCaughtUp(long requests);
}

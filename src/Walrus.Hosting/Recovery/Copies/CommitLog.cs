using Microsoft.Extensions.Logging;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication;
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
    private readonly WakeUpSignal _arrival = new();
    private volatile Quorum? _quorum;
    private volatile bool _isBehind;

    // The first point with the current sequence number. Later ones only add empty blocks.
    private RecoveryPoint? _recorded;
    private long _previousMark = Unknown, _unprotected;

    /// <summary>The disks that hold a copy, and the number of them that must have a change.</summary>
    private sealed record Quorum(DiskCopy[] Copies, int Needed)
    {
        /// <summary>The sequence number that enough copies have reached.</summary>
        public long Durable => Copies.Select(static copy => copy.Durable).OrderDescending().ElementAtOrDefault(Needed - 1);
    }

    private sealed class Batch() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        /// <summary>Whether all changes of these requests were made before the next recovery point began.</summary>
        public bool IsClosed { get; set; }

        public long Sequence { get; set; } = Unknown;
    }

    public CommitBacklog Backlog { get; } = new();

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

    /// <summary>Returns a task that completes once requests wait for a recovery point that has not begun.</summary>
    public Task WaitForRequestsAsync()
    {
        lock (_lock)
            return _batches is [.., { IsClosed: false }] ? Task.CompletedTask : _arrival.Next();
    }

    /// <summary>Makes further requests wait for a later recovery point. Call this before a point is taken.</summary>
    public void CloseBatch()
    {
        lock (_lock)
            _batches.LastOrDefault()?.IsClosed = true;
    }

    /// <summary>Prepares a point's record, and tells the requests of the closed batches that it has their changes.</summary>
    public async Task AddAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        if (point.Stamp != _recorded?.Stamp)
            await RecordAsync(point, cancellationToken);
        if (!point.IsComplete)
            return;
        lock (_lock)
        {
            foreach (Batch batch in _batches.Where(static batch => batch is { IsClosed: true, Sequence: Unknown }))
                Backlog.Wanted = batch.Sequence = point.Stamp.Sequence;
        }

        Release();
    }

    /// <summary>Lets requests wait again if enough copies have marked the previous step's point by the time of this one.</summary>
    public void CatchUp(RecoveryPoint? point)
    {
        lock (_lock)
        {
            if (_isBehind && !(_quorum is { Needed: > 0 } quorum && quorum.Durable < _previousMark))
            {
                _isBehind = false;
                LogCaughtUp(Interlocked.Exchange(ref _unprotected, 0));
            }

            _previousMark = point is { IsComplete: true } ? point.Stamp.Sequence : Unknown;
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
            if (_batches is not [.., { IsClosed: false }])
            {
                _batches.Add(new Batch());
                _arrival.Raise();
            }

            return _batches[^1].Task;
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

            (_isBehind, _previousMark) = (true, Unknown);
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
                    ? await CopyChange.PrepareAsync(_recorded, point, source.Journal, cancellationToken)
                    : null);
        }
        catch (Exception ex) when (ex is IOException or StorageException)
        {
            // The next mark needs the same bytes, and reports the failure.
            Backlog.Add(null);
        }

        _recorded = point;
    }

    [LoggerMessage(1, LogLevel.Warning, "Too few disks have responded, so requests no longer wait for the commit log.")]
    private partial void LogBehind();

    [LoggerMessage(2, LogLevel.Warning, "The commit log has caught up. Further requests that did not wait for it: {Requests}.")]
    private partial void LogCaughtUp(long requests);
}

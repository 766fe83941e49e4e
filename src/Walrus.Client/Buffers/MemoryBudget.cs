using Walrus.Client.Work;

namespace Walrus.Client.Buffers;

/// <summary>
/// Limits the memory that concurrent operations use. Requests are served in order, so that small requests cannot starve a large one. This
/// class is thread-safe.
/// </summary>
internal sealed class MemoryBudget
{
    // Requests below this size are exempt from the WorkingBytes limit, so that they do not queue behind large blobs.
    private const long MinPacedBytes = 16 << 20;

    // After this time, a lease stops counting towards WorkingBytes, because its holder is assumed to be waiting for the network.
    // A much shorter time would overload a slow machine.
    private static readonly TimeSpan MaxWorkingTime = TimeSpan.FromSeconds(15);

    private readonly TimeProvider _time;
    private readonly MemoryBudget? _working;
    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _queue = new();
    private readonly Progress _returns;
    private long _free;

    /// <summary>Creates a budget of <paramref name="totalBytes"/>. The time provider is used for timeouts.</summary>
    public MemoryBudget(long totalBytes, TimeProvider time)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(totalBytes);
        _time = time;
        _returns = new Progress(time);
        TotalBytes = _free = totalBytes;
    }

    /// <summary>The maximum number of bytes in use at a time.</summary>
    public long TotalBytes { get; }

    /// <summary>
    /// The amount of leased memory that is enough to keep all processors busy. The default is the whole budget. Large requests beyond this
    /// limit wait until earlier leases are disposed or are only waiting for the network, because starting sooner would use memory for no
    /// gain. This limit never causes a request to fail.
    /// </summary>
    public long WorkingBytes
    {
        get => _working?.TotalBytes ?? TotalBytes;
        init => _working = value < TotalBytes ? new MemoryBudget(value, _time) : null;
    }

    /// <summary>The number of bytes that are currently free.</summary>
    public long FreeBytes
    {
        get
        {
            lock (_gate)
                return _free;
        }
    }

    /// <summary>
    /// The size up to which a request is granted although it exceeds the budget. It counts as three quarters of the budget, so that only
    /// one such request runs at a time, and small requests continue beside it.
    /// </summary>
    internal long MaxOversizedBytes { get; init; }

    /// <summary>Whether more than half of the budget is free, so that a read may use extra memory for speed.</summary>
    internal bool IsAmple => FreeBytes > TotalBytes / 2;

    /// <summary>Whether any request is waiting.</summary>
    internal bool HasWaiters
    {
        get
        {
            lock (_gate)
                return _queue.Count > 0;
        }
    }

    /// <summary>Takes bytes without waiting. Returns null if not enough are free, or if other requests are waiting.</summary>
    public MemoryLease? TryTake(long bytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        lock (_gate)
        {
            if (_queue.Count > 0 || bytes > _free)
                return null;
            _free -= bytes;
            return new MemoryLease(this, bytes);
        }
    }

    /// <summary>Takes <paramref name="bytes"/> out of the budget until the lease is disposed.</summary>
    /// <param name="bytes">The number of bytes.</param>
    /// <param name="wait">The maximum time to wait for other leases to be released.</param>
    /// <exception cref="MemoryBudgetException">The request exceeds the whole budget, or the wait timed out.</exception>
    public ValueTask<MemoryLease> TakeAsync(long bytes, TimeSpan wait, CancellationToken cancellation) =>
        TakeAsync(bytes, wait, progress: null, cancellation);

    /// <summary>Takes bytes in queue order, with a <see cref="Deadline"/> that is extended whenever another lease is released.</summary>
    internal ValueTask<MemoryLease> TakeInTurnAsync(long bytes, TimeSpan wait, CancellationToken cancellationToken) =>
        TakeAsync(bytes, wait, _returns, cancellationToken);

    private async ValueTask<MemoryLease> TakeAsync(long bytes, TimeSpan wait, Progress? progress, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        long limit = Math.Max(TotalBytes, MaxOversizedBytes);
        if (bytes > limit)
            throw new MemoryBudgetException(bytes, limit, $"{bytes} bytes of memory exceed the limit of {limit}.");
        if (bytes > TotalBytes)
            bytes = TotalBytes - TotalBytes / 4;
        WorkingShare? share = await PaceAsync(bytes, wait, cancellation).ConfigureAwait(false);
        try
        {
            MemoryLease lease = await QueueAsync(bytes, wait, progress, cancellation).ConfigureAwait(false);
            lease.Share = share;
            return lease;
        }
        catch
        {
            share?.Dispose();
            throw;
        }
    }

    /// <summary>Like <see cref="TryTake"/>, but first waits for capacity within <see cref="WorkingBytes"/>.</summary>
    internal async ValueTask<MemoryLease?> TryTakeAsync(long bytes, TimeSpan wait, CancellationToken cancellationToken)
    {
        WorkingShare? share = await PaceAsync(bytes, wait, cancellationToken).ConfigureAwait(false);
        MemoryLease? lease = TryTake(bytes);
        if (lease is null)
            share?.Dispose();
        else
            lease.Share = share;
        return lease;
    }

    private async ValueTask<WorkingShare?> PaceAsync(long bytes, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (_working is null || bytes < MinPacedBytes)
            return null;
        try
        {
            return new WorkingShare(
                await _working.QueueAsync(Math.Min(bytes, WorkingBytes), wait, progress: null, cancellationToken).ConfigureAwait(false),
                _time);
        }
        catch (MemoryBudgetException)
        {
            // The wait for WorkingBytes timed out. From now on, only the total budget limits the request.
            return null;
        }
    }

    private async ValueTask<MemoryLease> QueueAsync(long bytes, TimeSpan wait, Progress? progress, CancellationToken cancellationToken)
    {
        Waiter waiter;
        lock (_gate)
        {
            if (TryTake(bytes) is { } lease)
                return lease;
            waiter = new Waiter(bytes);
            _queue.AddLast(waiter);
        }

        return await WaitAsync(waiter, wait, progress, cancellationToken).ConfigureAwait(false);
    }

    private async Task<MemoryLease> WaitAsync(Waiter waiter, TimeSpan wait, Progress? progress, CancellationToken cancellationToken)
    {
        using Deadline deadline = new(wait, _time, progress);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        await waiter.Granted.Task.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // If the request was granted concurrently with the timeout, accept the grant.
        if (!waiter.Granted.Task.IsCompleted && Withdraw(waiter))
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new MemoryBudgetException(
                waiter.Bytes, TotalBytes, $"{waiter.Bytes} bytes of memory were not free within {wait.TotalSeconds:0.###} s.");
        }

        return new MemoryLease(this, waiter.Bytes);
    }

    private bool Withdraw(Waiter waiter)
    {
        lock (_gate)
        {
            bool waiting = _queue.Remove(waiter);
            // Smaller requests that were queued behind this request may fit now.
            if (waiting)
                Grant();
            return waiting;
        }
    }

    internal void Return(long bytes)
    {
        lock (_gate)
        {
            _free += bytes;
            if (_queue.Count > 0)
                _returns.Record();
            Grant();
        }
    }

    private void Grant()
    {
        while (_queue.First is { } first && first.Value.Bytes <= _free)
        {
            _free -= first.Value.Bytes;
            _queue.RemoveFirst();
            first.Value.Granted.SetResult();
        }
    }

    internal sealed class WorkingShare(MemoryLease lease, TimeProvider time) : IDisposable
    {
        private readonly MemoryLease _lease = lease;
        private readonly ITimer _expiry =
            time.CreateTimer(static lease => ((MemoryLease)lease!).Dispose(), lease, MaxWorkingTime, Timeout.InfiniteTimeSpan);

        public void EndAfter(TimeSpan grace) => _expiry.Change(grace, Timeout.InfiniteTimeSpan);

        public void Dispose()
        {
            _expiry.Dispose();
            _lease.Dispose();
        }
    }

    private sealed class Waiter(long bytes)
    {
        public long Bytes => bytes;

        public TaskCompletionSource Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>Bytes taken from a <see cref="MemoryBudget"/>. Disposing the lease returns them, and is idempotent.</summary>
internal sealed class MemoryLease : IDisposable
{
    private MemoryBudget? _budget;

    internal MemoryLease(MemoryBudget? budget, long bytes)
    {
        _budget = budget;
        Bytes = bytes;
    }

    /// <summary>An empty lease, for memory that is accounted for elsewhere.</summary>
    internal static MemoryLease None => new(budget: null, bytes: 0);

    /// <summary>The number of leased bytes.</summary>
    public long Bytes { get; }

    /// <summary>The lease's share of <see cref="MemoryBudget.WorkingBytes"/>.</summary>
    internal MemoryBudget.WorkingShare? Share { get; set; }

    /// <summary>Stops counting the lease towards the working limit after a delay, when its holder only waits for the network.</summary>
    internal void EndWorkAfter(TimeSpan grace) => Share?.EndAfter(grace);

    /// <inheritdoc/>
    public void Dispose()
    {
        Interlocked.Exchange(ref _budget, null)?.Return(Bytes);
        Share?.Dispose();
    }
}

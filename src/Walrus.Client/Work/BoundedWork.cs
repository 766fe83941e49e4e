using System.Runtime.ExceptionServices;

namespace Walrus.Client.Work;

/// <summary>
/// Runs computations on the thread pool with limited concurrency, so that encoding and verification never starve the threads that serve
/// requests. Use one instance per process; it is thread-safe.
/// </summary>
internal sealed class BoundedWork : IDisposable
{
    private readonly SemaphoreSlim _slots;
    private TaskScheduler? _workers;

    /// <summary>Allows at most <paramref name="slots"/> concurrent computations. The default is the number of processors.</summary>
    public BoundedWork(int? slots = null)
    {
        Slots = slots ?? Environment.ProcessorCount;
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Slots, nameof(slots));
        _slots = new SemaphoreSlim(Slots);
    }

    /// <summary>The maximum number of concurrent computations.</summary>
    public int Slots { get; }

    /// <summary>The number of running computations.</summary>
    internal int Running => Slots - _slots.CurrentCount;

    /// <summary>The number of threads that a running computation may use: its own, plus one for each free slot.</summary>
    internal int AvailableThreads => 1 + _slots.CurrentCount;

    /// <summary>
    /// Creates an instance whose worker threads keep running while work is queued. By default, each work item goes through the thread
    /// pool's queue, so in a saturated process the slots are idle most of the time.
    /// </summary>
    internal static BoundedWork KeepingThreads(int slots) =>
        new(slots) { _workers = new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, slots).ConcurrentScheduler };

    /// <summary>Runs <paramref name="work"/> when a slot is free.</summary>
    public async Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellation)
    {
        const TaskCreationOptions Options = TaskCreationOptions.HideScheduler | TaskCreationOptions.RunContinuationsAsynchronously;
        try
        {
            Task<T> running = _workers is null
                ? RunOnPoolAsync(work, cancellation)
                : Task.Factory.StartNew(() => RunInSlot(work), cancellation, Options, _workers);
            return await running.ConfigureAwait(false);
        }
        catch (AggregateException exception)
        {
            // Parallel work can fail on several threads. Rethrow the first failure, which is the cause.
            ExceptionDispatchInfo.Throw(exception.Flatten().InnerExceptions[0]);
            throw;
        }
    }

    /// <summary>Runs <paramref name="work"/> when a slot is free.</summary>
    public Task RunAsync(Action work, CancellationToken cancellation) => RunAsync(
        () =>
        {
            work();
            return true;
        },
        cancellation);

    /// <inheritdoc/>
    public void Dispose() => _slots.Dispose();

    private async Task<T> RunOnPoolAsync<T>(Func<T> work, CancellationToken cancellationToken)
    {
        await _slots.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await Task.Run(work, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _slots.Release();
        }
    }

    // There are as many workers as slots, so this never waits.
    private T RunInSlot<T>(Func<T> work)
    {
        _slots.Wait();
        try
        {
            return work();
        }
        finally
        {
            _slots.Release();
        }
    }
}

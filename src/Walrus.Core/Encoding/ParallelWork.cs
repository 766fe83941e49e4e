using System.Runtime.ExceptionServices;

namespace Walrus.Core.Encoding;

/// <summary>
/// Distributes work units across threads. If a unit fails, no further units are started, and its exception is rethrown unwrapped.
/// </summary>
internal static class ParallelWork
{
    /// <summary>Runs the units with one worker per thread. Each worker keeps its own buffers until the work is done.</summary>
    public static void Run<TWorker>(int units, EncodingOptions options, Func<TWorker> hire, ProgressMeter? progress = null)
        where TWorker : IUnitWorker, IDisposable
    {
        int threads = Math.Min(units, options.MaxDegreeOfParallelism);
        if (threads > 1)
        {
            HireForThreads(new UnitQueue(units, progress, options.CancellationToken), threads, options, hire);
        }
        else if (threads == 1)
        {
            using TWorker worker = hire();
            WorkAlone(units, options, worker, progress);
        }
    }

    /// <summary>Runs the units with a single worker that has no per-thread state and is shared by all threads.</summary>
    public static void Run(int units, EncodingOptions options, IUnitWorker worker)
    {
        int threads = Math.Min(units, options.MaxDegreeOfParallelism);
        if (threads > 1)
            Share(new UnitQueue(units, progress: null, options.CancellationToken), threads, options, worker);
        else
            WorkAlone(units, options, worker, progress: null);
    }

    private static void WorkAlone(int units, EncodingOptions options, IUnitWorker worker, ProgressMeter? progress)
    {
        for (int unit = 0; unit < units; unit++)
        {
            options.CancellationToken.ThrowIfCancellationRequested();
            worker.Process(unit);
            progress?.Advance();
        }
    }

    // Processes the queue on several threads, each with its own worker. This method and the next are separate from Run, so that their
    // closures are not allocated on the single-threaded path.
    private static void HireForThreads<TWorker>(UnitQueue queue, int threads, EncodingOptions options, Func<TWorker> hire)
        where TWorker : IUnitWorker, IDisposable => RunOnThreads(threads, options, () =>
        {
            using TWorker worker = hire();
            queue.WorkOff(worker);
        });

    private static void Share(UnitQueue queue, int threads, EncodingOptions options, IUnitWorker worker) =>
        RunOnThreads(threads, options, () => queue.WorkOff(worker));

    private static void RunOnThreads(int threads, EncodingOptions options, Action workOff)
    {
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = threads, CancellationToken = options.CancellationToken };
        try
        {
            Parallel.For(0, threads, parallel, _ => workOff());
        }
        catch (AggregateException exception)
        {
            ExceptionDispatchInfo.Throw(exception.InnerExceptions[0]);
        }
    }
}

/// <summary>
/// The unclaimed work units of one operation. Units are claimed with an atomic counter, so threads never block each other.
/// </summary>
internal sealed class UnitQueue(int units, ProgressMeter? progress, CancellationToken cancellationToken)
{
    private int _taken = -1;

    /// <summary>Claims and processes units until none are left. After a failure, no more units can be claimed.</summary>
    public void WorkOff(IUnitWorker worker)
    {
        try
        {
            for (int unit = Interlocked.Increment(ref _taken); unit < units; unit = Interlocked.Increment(ref _taken))
            {
                cancellationToken.ThrowIfCancellationRequested();
                worker.Process(unit);
                progress?.Advance();
            }
        }
        catch
        {
            Volatile.Write(ref _taken, units);
            throw;
        }
    }
}

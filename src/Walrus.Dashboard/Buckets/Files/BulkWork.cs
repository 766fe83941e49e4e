using Walrus.Client.S3;

namespace Walrus.Dashboard.Buckets.Files;

/// <summary>The progress of an operation on many objects. It stops only between two steps, so its counts are always true.</summary>
internal sealed class BulkWork
{
    private const int ObjectsAtOnce = 4;

    // Further failures are only counted.
    private const int MaxFailures = 3;

    private readonly List<string> _failures = [];
    private bool _isStopping, _hasReachedEnd;

    public int Done { get; private set; }

    public int Failed { get; private set; }

    public IReadOnlyList<string> Failures => _failures;

    public bool HasBegun { get; private set; }

    public bool IsRunning { get; private set; }

    public bool HasSucceeded => _hasReachedEnd && Failed == 0;

    /// <summary>Whether the viewer or an error has ended the operation before its last object.</summary>
    public bool WasInterrupted => HasBegun && !IsRunning && !_hasReachedEnd;

    /// <summary>Asks the operation to stop after its current step. Returns false if it is not running.</summary>
    public bool TryStop() => _isStopping = IsRunning;

    /// <summary>Takes a step for each batch, and calls <paramref name="report"/> after it.</summary>
    public async Task RunAsync<T>(IAsyncEnumerable<T> batches, Func<T, Task> step, Action report, CancellationToken cancellationToken)
    {
        (Done, Failed, HasBegun, IsRunning, _isStopping, _hasReachedEnd) = (0, 0, true, true, false, false);
        _failures.Clear();
        try
        {
            await foreach (T batch in batches)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (_isStopping)
                    return;
                await step(batch);
                report();
            }

            _hasReachedEnd = true;
        }
        finally
        {
            IsRunning = false;
        }
    }

    /// <summary>Changes a few objects at a time. An object that S3 refuses is counted, and the others go on.</summary>
    public Task ChangeEachAsync(
        IAsyncEnumerable<BucketEntry[]> pages, Func<BucketEntry, Task> change, Action report, CancellationToken cancellationToken)
    {
        IAsyncEnumerable<BucketEntry[]> batches = pages.SelectMany(static page => page.Chunk(ObjectsAtOnce));
        return RunAsync(batches, batch => Task.WhenAll(batch.Select(ChangeAsync)), report, cancellationToken);

        async Task ChangeAsync(BucketEntry entry)
        {
            try
            {
                await change(entry);
                Count(done: 1, failures: []);
            }
            catch (S3ClientException refusal) when (refusal.Code is not null)
            {
                Count(done: 0, [$"{entry.Key}: {refusal.Message}"]);
            }
        }
    }

    public void Count(int done, string[] failures)
    {
        (Done, Failed) = (Done + done, Failed + failures.Length);
        _failures.AddRange(failures.Take(MaxFailures - _failures.Count));
    }
}

namespace Walrus.Client.Writing;

/// <summary>
/// Tracks uploads that are certified but are still sending to the remaining nodes. Their number and memory are limited, so that a hung node
/// cannot starve new uploads. This class is thread-safe.
/// </summary>
/// <param name="maxBytes">The maximum total size of the slivers that background uploads hold.</param>
internal sealed class BackgroundUploads(long maxBytes)
{
    private const int MaxUploads = 64;

    private readonly Lock _gate = new();
    private int _count;
    private long _bytes;
    private TaskCompletionSource _evicted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the current background uploads must stop.</summary>
    public Task Evicted => Volatile.Read(ref _evicted).Task;

    /// <summary>Admits an upload and keeps its slivers alive until <see cref="Leave"/>. Returns false if a limit is reached.</summary>
    public bool TryEnter(SliverBatch slivers)
    {
        lock (_gate)
        {
            if (_count == MaxUploads || _bytes + slivers.Bytes > maxBytes)
                return false;
            _count++;
            _bytes += slivers.Bytes;
        }

        slivers.AddReference();
        return true;
    }

    /// <summary>Removes an admitted upload and releases its slivers.</summary>
    public void Leave(SliverBatch slivers)
    {
        lock (_gate)
        {
            _count--;
            _bytes -= slivers.Bytes;
        }

        slivers.Dispose();
    }

    /// <summary>
    /// Stops all background uploads, because an uncertified upload needs their memory. The nodes that miss slivers repair themselves.
    /// </summary>
    public void Evict() => Interlocked.Exchange(ref _evicted, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}

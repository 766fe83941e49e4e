using System.Threading.Channels;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// The one writer of a store and the bounded queue before it. Puts that wait together are written together; everything else runs
/// alone, in its turn.
/// </summary>
internal sealed class WriteQueue : IAsyncDisposable
{
    /// <summary>Entries that fill a batch: their headers and payloads fit one gathering write of the system (1024 pieces).</summary>
    public const int BatchCountMax = 500;

    private readonly Channel<IWriteRequest> _requests;
    private readonly int _batchBytes;
    private readonly Func<List<PutRequest>, ValueTask> _putAll;
    private readonly Task _writer;

    /// <param name="length">Requests that may wait.</param>
    /// <param name="batchBytes">Bytes of payload after which a batch is full.</param>
    /// <param name="putAll">Writes a batch and completes its requests; must not throw.</param>
    public WriteQueue(int length, int batchBytes, Func<List<PutRequest>, ValueTask> putAll)
    {
        _requests = Channel.CreateBounded<IWriteRequest>(new BoundedChannelOptions(length) { SingleReader = true });
        _batchBytes = batchBytes;
        _putAll = putAll;
        _writer = Task.Run(WriteAllAsync);
    }

    /// <summary>Waits for room and for the put; false when the entry is held already.</summary>
    public ValueTask<bool> PutAsync(LogEntry put, CancellationToken cancellationToken) =>
        PutOneAsync(new PutRequest(new[] { put }, put.Payload.Length), cancellationToken);

    /// <summary>Puts entries of one blob in one turn, or in several when they are more than a batch.</summary>
    /// <returns>The number of entries that were not held before.</returns>
    public async ValueTask<int> PutAsync(ArraySegment<LogEntry> puts, CancellationToken cancellationToken)
    {
        int stored = 0;
        while (puts.Count > 0)
        {
            int count = 1;
            long bytes = puts[0].Payload.Length;
            for (; count < Math.Min(puts.Count, BatchCountMax) && bytes + puts[count].Payload.Length <= _batchBytes; count++)
                bytes += puts[count].Payload.Length;
            var request = new PutRequest(puts[..count], bytes);
            await EnqueueAsync(request, cancellationToken);
            stored += await request.Task;
            puts = puts[count..];
        }
        return stored;
    }

    /// <summary>Waits for room and runs the work in the writer's turn.</summary>
    public async ValueTask RunAsync(Func<ValueTask> work, CancellationToken cancellationToken = default)
    {
        var request = new ExclusiveRequest(work);
        await EnqueueAsync(request, cancellationToken);
        await request.Task;
    }

    /// <summary>Stops accepting requests, and waits for the accepted ones.</summary>
    public async ValueTask DisposeAsync()
    {
        _requests.Writer.TryComplete();
        await _writer;
    }

    private async ValueTask<bool> PutOneAsync(PutRequest request, CancellationToken cancellationToken)
    {
        await EnqueueAsync(request, cancellationToken);
        return await request.Task > 0;
    }

    private async ValueTask EnqueueAsync(IWriteRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await _requests.Writer.WriteAsync(request, cancellationToken);
        }
        catch (ChannelClosedException)
        {
            throw new ObjectDisposedException(nameof(EmbeddedSliverStore));
        }
    }

    private async Task WriteAllAsync()
    {
        var batch = new List<PutRequest>();
        while (await _requests.Reader.WaitToReadAsync())
        {
            ExclusiveRequest? exclusive = TakeBatch(batch);
            if (batch.Count > 0)
                await _putAll(batch);
            batch.Clear();
            if (exclusive is not null)
                await exclusive.RunAsync();
        }
    }

    /// <summary>Takes puts until the batch is full or something else comes, which is returned.</summary>
    private ExclusiveRequest? TakeBatch(List<PutRequest> batch)
    {
        long bytes = 0, count = 0;
        while (bytes < _batchBytes && count < BatchCountMax && _requests.Reader.TryRead(out IWriteRequest? request))
        {
            if (request is not PutRequest put)
                return (ExclusiveRequest)request;
            batch.Add(put);
            bytes += put.Bytes;
            count += put.Puts.Count;
        }
        return null;
    }
}

/// <summary>Something that waits for the store's writer.</summary>
internal interface IWriteRequest;

/// <summary>Entries of one blob to keep; completes with the number that were new. It is its own promise, to spare an object.</summary>
internal sealed class PutRequest(ArraySegment<LogEntry> puts, long bytes)
    : TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously), IWriteRequest
{
    /// <summary>The entries; their payloads are still the caller's.</summary>
    public ArraySegment<LogEntry> Puts => puts;

    /// <summary>Bytes of all payloads.</summary>
    public long Bytes => bytes;

    /// <summary>The number of them that the writer found to be new.</summary>
    public int Accepted { get; set; }
}

/// <summary>Work that must not meet an append: runs in the writer's turn.</summary>
internal sealed class ExclusiveRequest(Func<ValueTask> work)
    : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IWriteRequest
{
    /// <summary>Does the work; its error belongs to the caller.</summary>
    public async ValueTask RunAsync()
    {
        try
        {
            await work();
            SetResult();
        }
        catch (Exception error)
        {
            SetException(error);
        }
    }
}

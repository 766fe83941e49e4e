using System.Threading.Channels;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// The bounded queue that feeds a store's single writer. Consecutive puts are written as one batch. All other work runs exclusively, in
/// queue order.
/// </summary>
internal sealed class WriteQueue : IAsyncDisposable
{
    /// <summary>
    /// A batch is full once it has this many entries. Their headers and payloads fit in one vectored write (1024 buffers).
    /// </summary>
    public const int BatchCountMax = 500;

    private readonly Channel<IWriteRequest> _requests;
    private readonly int _batchBytes;
    private readonly Func<List<PutRequest>, ValueTask> _putAll;
    private readonly Task _writer;

    /// <param name="length">The maximum number of queued requests.</param>
    /// <param name="batchBytes">The payload size in bytes at which a batch is full.</param>
    /// <param name="putAll">Writes a batch and completes its requests; must not throw.</param>
    public WriteQueue(int length, int batchBytes, Func<List<PutRequest>, ValueTask> putAll)
    {
        _requests = Channel.CreateBounded<IWriteRequest>(new BoundedChannelOptions(length) { SingleReader = true });
        _batchBytes = batchBytes;
        _putAll = putAll;
        _writer = Task.Run(WriteAllAsync);
    }

    /// <summary>Queues a put and waits for it to complete. Returns false if the entry is already stored.</summary>
    public ValueTask<bool> PutAsync(LogEntry put, CancellationToken cancellationToken) =>
        PutOneAsync(new PutRequest(new[] { put }, put.Payload.Length), cancellationToken);

    /// <summary>Puts entries of one blob in a single request, or in several requests if they exceed one batch.</summary>
    /// <returns>The number of newly stored entries.</returns>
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

    /// <summary>Queues work to run exclusively on the writer, and waits for it to complete.</summary>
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

    /// <summary>Dequeues puts until the batch is full. If it reaches an exclusive request first, it returns that request.</summary>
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

/// <summary>A request in the write queue.</summary>
internal interface IWriteRequest;

/// <summary>
/// A request to store entries of one blob, which completes with the number of new entries. It is its own completion source, to save an
/// allocation.
/// </summary>
internal sealed class PutRequest(ArraySegment<LogEntry> puts, long bytes)
    : TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously), IWriteRequest
{
    /// <summary>The entries. The caller still owns their payloads.</summary>
    public ArraySegment<LogEntry> Puts => puts;

    /// <summary>The total size of the payloads in bytes.</summary>
    public long Bytes => bytes;

    /// <summary>The number of entries that the writer found to be new.</summary>
    public int Accepted { get; set; }
}

/// <summary>Work that runs on the write queue, so that it never overlaps an append.</summary>
internal sealed class ExclusiveRequest(Func<ValueTask> work)
    : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IWriteRequest
{
    /// <summary>Runs the work, and passes any exception to the caller.</summary>
    public async ValueTask RunAsync()
    {
        try
        {
            await work();
            SetResult();
        }
        catch (Exception exception)
        {
            SetException(exception);
        }
    }
}

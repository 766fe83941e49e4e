using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Gateway.Publishing;

namespace Walrus.Gateway.Batching;

/// <summary>
/// Stores small files that arrive at the same time as one quilt, so that they share a blob's fixed cost in WAL and processing. A batch
/// stays open until it starts to be stored, so batches grow with the load.
/// </summary>
/// <param name="publisher">Stores the quilts.</param>
/// <param name="wait">How long a batch waits for more files after the previous batch has been stored.</param>
internal sealed class UploadBatches(Publisher publisher, TimeSpan wait, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<StoreRequest, UploadBatch> _open = [];
    private Task _last = Task.CompletedTask;

    /// <summary>Stores a file in a batch with other files that have the same store parameters.</summary>
    /// <param name="file">The file's content. It is in use until the task completes.</param>
    /// <param name="request">The storage parameters.</param>
    /// <param name="arrival">When the request arrived.</param>
    /// <returns>The batch, and the file's name in it.</returns>
    public async Task<(StoredBatch Batch, string Name)> StoreAsync(IBlobSource file, StoreRequest request, Arrival arrival)
    {
        (UploadBatch batch, string name, bool isFirst) = Join(file, request);
        if (isFirst)
        {
            // A request with an idempotency key is stored alone, because a retry must produce the same quilt.
            if (request.Key is null)
                await batch.GatherAsync(wait, time);
            await batch.EndAsync(StoreAsync(batch, request, arrival));
        }

        return (await batch.Stored, name);
    }

    private (UploadBatch Batch, string Name, bool IsFirst) Join(IBlobSource file, StoreRequest request)
    {
        lock (_lock)
        {
            if (_open.TryGetValue(request, out UploadBatch? open) && open.Add(file) is { } next)
                return (open, next, false);
            UploadBatch batch = new(publisher.Parameters.SecondarySymbols - 1, _last);
            string first = batch.Add(file)!;
            if (request.Key is null)
                (_open[request], _last) = (batch, batch.Stored);
            return (batch, first, true);
        }
    }

    private async Task<StoredBatch> StoreAsync(UploadBatch batch, StoreRequest request, Arrival arrival)
    {
        Quilt? quilt = null;
        // Other requests wait for this upload too, so it is not canceled when the first client disconnects.
        PublishOutcome outcome = await publisher.StoreAsync(PackAsync, request, arrival, CancellationToken.None);
        return new StoredBatch(outcome, quilt!.Index);

        Task<IBlobSource> PackAsync()
        {
            lock (_lock)
            {
                if (_open.GetValueOrDefault(request) == batch)
                    _open.Remove(request);
            }

            quilt = Quilt.Build(publisher.Parameters, batch.Close());
            return Task.FromResult<IBlobSource>(quilt);
        }
    }
}

/// <summary>The result of a batch.</summary>
/// <param name="Outcome">The outcome of storing the quilt.</param>
/// <param name="Index">The position of each file.</param>
internal sealed record StoredBatch(PublishOutcome Outcome, QuiltIndex Index);

/// <summary>Collects small files from several clients for one quilt.</summary>
/// <param name="maxFiles">The maximum number of files in a quilt.</param>
/// <param name="before">A task that completes when the previous batch has been stored.</param>
internal sealed class UploadBatch(int maxFiles, Task before)
{
    private const long MaxBytes = 32 << 20;

    private readonly TaskCompletionSource<StoredBatch> _stored = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _full = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<QuiltInput> _files = [];
    private long _bytes;
    private bool _isClosed;

    /// <summary>A task that completes when the quilt has been stored. If the store fails, it fails for all waiting requests.</summary>
    public Task<StoredBatch> Stored => _stored.Task;

    /// <summary>Adds a file, if there is room for it, and returns its name in the quilt.</summary>
    public string? Add(IBlobSource file)
    {
        lock (_files)
        {
            if (_isClosed || _files.Count == maxFiles || (_files.Count > 0 && _bytes + file.Length > MaxBytes))
            {
                _full.TrySetResult();
                return null;
            }

            string name = _files.Count.ToString("D4", System.Globalization.CultureInfo.InvariantCulture);
            _files.Add(new QuiltInput(name, file));
            _bytes += file.Length;
            return name;
        }
    }

    /// <summary>
    /// Waits for more files until the batch is full. It also waits for the previous batch, because clients that upload sequentially send
    /// their next file only after that batch has been stored.
    /// </summary>
    public async Task GatherAsync(TimeSpan wait, TimeProvider time)
    {
        await Task.WhenAny(before, _full.Task);
        await _full.Task.WaitAsync(wait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Stops accepting files.</summary>
    public IReadOnlyList<QuiltInput> Close()
    {
        lock (_files)
            _isClosed = true;
        return _files;
    }

    /// <summary>Passes the result of the store to all waiting requests.</summary>
    public async Task EndAsync(Task<StoredBatch> store)
    {
        await ((Task)store).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stored.SetFromTask(store);
    }
}

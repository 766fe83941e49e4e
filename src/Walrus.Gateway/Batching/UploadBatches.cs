using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Gateway.Publishing;

namespace Walrus.Gateway.Batching;

/// <summary>
/// Stores small files that come at the same time as one quilt: each blob has a fixed cost, in WAL and in work, that they share. A batch is
/// open until it is its turn to be stored, so that a quilt holds the more files the more there is to do.
/// </summary>
/// <param name="publisher">Stores the quilts.</param>
/// <param name="wait">How long a batch waits for more files once the one before is stored.</param>
/// <param name="time">The clock.</param>
internal sealed class UploadBatches(Publisher publisher, TimeSpan wait, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<StoreRequest, UploadBatch> _open = [];
    private Task _last = Task.CompletedTask;

    /// <summary>Stores a file with others for which the same was asked.</summary>
    /// <param name="file">The bytes; in use until the task has completed.</param>
    /// <param name="request">The parameters of the store.</param>
    /// <param name="arrival">When the request came.</param>
    /// <returns>The batch, and the file's name in it.</returns>
    public async Task<(StoredBatch Batch, string Name)> StoreAsync(IBlobSource file, StoreRequest request, Arrival arrival)
    {
        (UploadBatch batch, string name, bool isFirst) = Join(file, request);
        if (isFirst)
        {
            // A retry must find the same quilt: it does not wait for others.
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
        // Others wait for it too: it does not end with its first client.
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
/// <param name="Outcome">The outcome for its quilt.</param>
/// <param name="Index">The position of each file.</param>
internal sealed record StoredBatch(PublishOutcome Outcome, QuiltIndex Index);

/// <summary>Small files of several clients on their way into one quilt.</summary>
/// <param name="maxFiles">How many one quilt holds.</param>
/// <param name="before">Completes when the batch before this one is stored.</param>
internal sealed class UploadBatch(int maxFiles, Task before)
{
    private const long MaxBytes = 32 << 20;

    private readonly TaskCompletionSource<StoredBatch> _stored = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _full = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<QuiltInput> _files = [];
    private long _bytes;
    private bool _isClosed;

    /// <summary>Completes when the quilt is stored, or fails for all who wait.</summary>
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
    /// Waits for more files, unless there is no room for them. Clients that send one file after the other send the next when the batch
    /// before is stored: to wait for that as well brings them together.
    /// </summary>
    public async Task GatherAsync(TimeSpan wait, TimeProvider time)
    {
        await Task.WhenAny(before, _full.Task);
        await Task.WhenAny(Task.Delay(wait, time), _full.Task);
    }

    /// <summary>Stops accepting files.</summary>
    public IReadOnlyList<QuiltInput> Close()
    {
        lock (_files)
            _isClosed = true;
        return _files;
    }

    /// <summary>Tells all who wait what became of the quilt.</summary>
    public async Task EndAsync(Task<StoredBatch> store)
    {
        await ((Task)store).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stored.SetFromTask(store);
    }
}

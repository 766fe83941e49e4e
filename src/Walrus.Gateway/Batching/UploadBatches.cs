using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Gateway.Publishing;

namespace Walrus.Gateway.Batching;

/// <summary>
/// Stores small files that come at the same time as one quilt: each blob has a fixed cost, in WAL and in work, that they share. A batch is open until it is
/// its turn to be stored, so that a quilt holds the more files the more there is to do.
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
        StoreOutcome outcome = await publisher.StoreAsync(PackAsync, request, arrival, CancellationToken.None);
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

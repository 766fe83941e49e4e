using Microsoft.Extensions.Hosting;
using Walrus.Core.Encoding;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Stores files that arrive together as one quilt. Locked files share a quilt only with each other.</summary>
internal sealed class QuiltBatcher(BlobNetwork network, IHostApplicationLifetime lifetime) : Batcher<QuiltBatcher.File, Placement>
{
    internal sealed record File(long Bucket, IBlobSource Bytes, long? LockedEpoch);

    protected override bool BelongTogether(File first, File other) =>
        first.Bucket == other.Bucket && first.LockedEpoch.HasValue == other.LockedEpoch.HasValue;

    protected override int CountFitting(IEnumerable<File> files) =>
        network.GroupIntoQuilts(files, static file => file.Bytes.Length).First().Count;

    protected override Task<Placement[]> StoreBatchAsync(File[] batch) => network.StoreAsync(
        Array.ConvertAll(batch, static file => file.Bytes), batch.Max(static file => file.LockedEpoch), lifetime.ApplicationStopped);
}

/// <summary>No item waits for company: while the processors are busy with earlier stores, the next batch gathers by itself.</summary>
internal abstract class Batcher<TItem, TResult>
{
    private readonly Lock _lock = new();
    private readonly List<Waiting> _waiting = [];
    private int _workers;

    private sealed class Waiting(TItem item)
    {
        public TItem Item => item;

        public TaskCompletionSource<TResult> Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Cannot be cancelled, because the batch reads the item until it is done.</summary>
    public Task<TResult> StoreAsync(TItem item)
    {
        Waiting waiting = new(item);
        lock (_lock)
        {
            _waiting.Add(waiting);
            if (_workers < Math.Clamp(Environment.ProcessorCount, 2, 4))
            {
                _workers++;
                _ = Task.Run(WorkAsync);
            }
        }

        return waiting.Stored.Task;
    }

    protected abstract bool BelongTogether(TItem first, TItem other);

    /// <summary>How many of these items, from the first on, make one batch. At least one does.</summary>
    protected abstract int CountFitting(IEnumerable<TItem> items);

    protected abstract Task<TResult[]> StoreBatchAsync(TItem[] batch);

    private async Task WorkAsync()
    {
        while (TakeBatch() is { } batch)
        {
            try
            {
                foreach ((Waiting waiting, TResult result) in batch.Zip(await StoreBatchAsync([.. batch.Select(static next => next.Item)])))
                    waiting.Stored.SetResult(result);
            }
            catch (Exception failure)
            {
                batch.ForEach(waiting => waiting.Stored.SetException(failure));
            }
        }
    }

    private List<Waiting>? TakeBatch()
    {
        lock (_lock)
        {
            if (_waiting is not [var first, ..])
            {
                _workers--;
                return null;
            }

            IEnumerable<Waiting> alike = _waiting.Where(other => BelongTogether(first.Item, other.Item));
            List<Waiting> batch = [.. alike.Take(CountFitting(alike.Select(static waiting => waiting.Item)))];
            _waiting.RemoveAll(batch.Contains);
            return batch;
        }
    }
}

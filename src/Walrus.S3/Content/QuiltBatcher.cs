using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Walrus.Core.Encoding;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Stores files that arrive together as one quilt or pack. Locked files share a quilt only with each other.</summary>
internal sealed class QuiltBatcher(BlobWriter writer, BlobSizes sizes, StoreBudget budget, IHostApplicationLifetime lifetime)
    : Batcher<QuiltBatcher.File, Placement>
{
    internal sealed record File(long Bucket, IBlobSource Bytes, StorePlan Plan);

    protected override bool BelongTogether(File first, File other) =>
        first.Bucket == other.Bucket && first.Plan.Encoding == other.Plan.Encoding
        && first.Plan.LockedEpoch.HasValue == other.Plan.LockedEpoch.HasValue;

    protected override int CountFitting(IEnumerable<File> files)
    {
        StorePlan plan = files.First().Plan;
        return sizes.Group(files, static file => file.Bytes.Length, plan, budget.PackBytes(plan.Encoding)).First().Count;
    }

    // The fixed cost of a blob is about the same as the cost of three megabytes of content.
    protected override bool IsSmall(IEnumerable<File> files) => files.Sum(static file => file.Bytes.Length) < 4 << 20;

    protected override Task<Placement[]> StoreBatchAsync(File[] batch)
    {
        StorePlan plan = batch[0].Plan with
        {
            LockedEpoch = batch.Max(static file => file.Plan.LockedEpoch),
            IsEncrypted = batch.All(static file => file.Plan.IsEncrypted),
        };
        return writer.StoreAsync(Array.ConvertAll(batch, static file => file.Bytes), plan, lifetime.ApplicationStopped);
    }
}

/// <summary>
/// Batches items without a timer: the next batch fills while earlier batches are stored. A small batch waits for a running small batch of
/// the same kind, because storing both at once would slow both down.
/// </summary>
internal abstract class Batcher<TItem, TResult>
{
    private readonly Lock _lock = new();
    private readonly List<Waiting> _waiting = [];
    private readonly List<List<Waiting>> _smallBatches = [];
    private int _workers;

    private sealed class Waiting(TItem item)
    {
        public TItem Item => item;

        /// <summary>The span of the request that waits for the item, if the request is traced.</summary>
        public Activity? Span { get; } = Activity.Current is { Recorded: true } span ? span : null;

        public TaskCompletionSource<TResult> Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Stores an item. This cannot be canceled, because the batch reads the item until it completes.</summary>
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

    /// <summary>Returns the number of leading items that fit in one batch, which is at least one.</summary>
    protected abstract int CountFitting(IEnumerable<TItem> items);

    protected virtual bool IsSmall(IEnumerable<TItem> items) => false;

    protected abstract Task<TResult[]> StoreBatchAsync(TItem[] batch);

    /// <summary>
    /// A worker outlives the request that started it. So each batch continues the trace of its first request, and the others link to it.
    /// </summary>
    private static void ContinueTrace(List<Waiting> batch)
    {
        Activity[] spans = [.. batch.Select(static waiting => waiting.Span).OfType<Activity>().Where(static span => !span.IsStopped)];
        Activity.Current = spans.FirstOrDefault();
        foreach (Activity other in spans.Where(span => span.TraceId != spans[0].TraceId))
            other.AddLink(new ActivityLink(spans[0].Context));
    }

    private async Task WorkAsync()
    {
        for (List<Waiting>? batch = TakeBatch(done: null); batch is not null; batch = TakeBatch(batch))
        {
            ContinueTrace(batch);
            try
            {
                foreach ((Waiting waiting, TResult result) in batch.Zip(await StoreBatchAsync([.. batch.Select(static next => next.Item)])))
                    waiting.Stored.SetResult(result);
            }
            catch (Exception exception)
            {
                batch.ForEach(waiting => waiting.Stored.SetException(exception));
            }
        }
    }

    private List<Waiting>? TakeBatch(List<Waiting>? done)
    {
        lock (_lock)
        {
            _smallBatches.RemoveAll(batch => batch == done);
            for (List<Waiting> rest = [.. _waiting]; rest is [var first, ..];)
            {
                List<Waiting> alike = rest.FindAll(other => BelongTogether(first.Item, other.Item));
                IEnumerable<TItem> items = alike.Select(static waiting => waiting.Item);
                if (!IsSmall(items) || !_smallBatches.Exists(running => BelongTogether(first.Item, running[0].Item)))
                    return Start(alike[..CountFitting(items)]);
                rest.RemoveAll(other => BelongTogether(first.Item, other.Item));
            }

            _workers--;
            return null;
        }
    }

    private List<Waiting> Start(List<Waiting> batch)
    {
        _waiting.RemoveAll(batch.Contains);
        if (IsSmall(batch.Select(static waiting => waiting.Item)))
            _smallBatches.Add(batch);
        return batch;
    }
}

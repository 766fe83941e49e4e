using System.Threading.Channels;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Writing;

/// <summary>
/// One node's subscription to a shared encoding. It receives the batches that contain the node's pairs until it unsubscribes.
/// </summary>
internal sealed class SliverConsumer(IReadOnlyCollection<SliverPairIndex> pairs)
{
    private readonly Channel<SliverBatch> _batches =
        Channel.CreateUnbounded<SliverBatch>(new UnboundedChannelOptions { SingleReader = true });

    private TaskCompletionSource _finished = Completed();

    public IReadOnlyCollection<SliverPairIndex> Pairs => pairs;

    public bool HasLeft { get; private set; }

    /// <summary>Completes when the receiver is done with the last batch that it was offered.</summary>
    public Task Finished => _finished.Task;

    /// <summary>Reads the batches. The receiver must dispose each batch.</summary>
    public IAsyncEnumerable<SliverBatch> ReadAllAsync(CancellationToken cancellationToken) =>
        _batches.Reader.ReadAllAsync(cancellationToken);

    /// <summary>Queues a reference to the batch, if it contains any of this node's pairs.</summary>
    public void Offer(SliverBatch batch)
    {
        if (!pairs.Any(batch.Contains))
            return;
        batch.AddReference();
        _finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_batches.Writer.TryWrite(batch))
            return;
        batch.Dispose();
        Finish();
    }

    /// <summary>Signals that the receiver is done with the current batch.</summary>
    public void Finish() => _finished.TrySetResult();

    /// <summary>Signals that there are no more batches, optionally because of <paramref name="failure"/>.</summary>
    public void Complete(Exception? failure) => _batches.Writer.TryComplete(failure);

    /// <summary>Stops accepting batches, and releases the unread ones.</summary>
    public void Leave()
    {
        HasLeft = true;
        _batches.Writer.TryComplete();
        while (_batches.Reader.TryRead(out SliverBatch? batch))
            batch.Dispose();
        Finish();
    }

    private static TaskCompletionSource Completed()
    {
        TaskCompletionSource completed = new();
        completed.SetResult();
        return completed;
    }
}

using System.Threading.Channels;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Writing;

/// <summary>One node's place in a common encoding: takes the batches that have pairs for it, until it leaves.</summary>
internal sealed class SliverConsumer(IReadOnlyCollection<SliverPairIndex> pairs)
{
    private readonly Channel<SliverBatch> _batches =
        Channel.CreateUnbounded<SliverBatch>(new UnboundedChannelOptions { SingleReader = true });

    private TaskCompletionSource _finished = Completed();

    public IReadOnlyCollection<SliverPairIndex> Pairs => pairs;

    public bool HasLeft { get; private set; }

    /// <summary>Completes when the receiver is done with the last batch that it was offered.</summary>
    public Task Finished => _finished.Task;

    /// <summary>The batches; the receiver disposes each.</summary>
    public IAsyncEnumerable<SliverBatch> ReadAllAsync(CancellationToken cancellationToken) =>
        _batches.Reader.ReadAllAsync(cancellationToken);

    /// <summary>Hands over a reference, if the batch is of use.</summary>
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

    /// <summary>The receiver is done with a batch.</summary>
    public void Finish() => _finished.TrySetResult();

    /// <summary>There are no more batches, because of <paramref name="failure"/> if given.</summary>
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

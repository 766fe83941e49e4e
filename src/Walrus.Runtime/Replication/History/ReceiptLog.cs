using Walrus.Core.Bcs;
using Walrus.Ledger;
using Walrus.Storage.Events;

namespace Walrus.Runtime.Replication.History;

/// <summary>
/// Keeps the outcomes of transactions and proposals, which the ledger's state forgets. It is a second event log with one run for each
/// block, whose position is the block's height. <see cref="EventLogWriter"/> writes it, and <see cref="ReceiptBook"/> reads it.
/// </summary>
internal sealed class ReceiptLog(ILedgerEventLog log)
{
    private readonly BcsWriter _bytes = new(1 << 16);
    private volatile Progress _progress = new(Next: 0, LastDecision: 0, Failure: null);

    /// <summary>The height of the oldest block that is kept.</summary>
    public ulong First => log.Start.Position;

    /// <summary>Discards the blocks from a height on, because they will be executed again.</summary>
    public async ValueTask GoOnFromAsync(ulong height)
    {
        await log.GoOnFromAsync(new EventLogStart(height, height));
        BlockReceipts? last = height > First ? await ReadAsync(height - 1, CancellationToken.None) : null;
        Publish(new Progress(height, last is { Proposals: [_, ..] } ? height - 1 : last?.EarlierDecision ?? 0, Failure: null));
    }

    /// <summary>Appends the machine's last block, unless the log has it.</summary>
    public async ValueTask FollowAsync(LedgerMachine machine)
    {
        (ulong height, ulong earlier) = (machine.Head.Height, _progress.LastDecision);
        if (height < _progress.Next)
            return;
        TransactionReceipt[] transactions = [.. machine.HeadOutcome.Effects.Select(TransactionReceipt.Of)];
        BlockReceipts block = new(machine.Head.Hash, earlier, transactions, DecidedProposal.ListOfHead(machine));
        _bytes.Clear();
        block.Write(_bytes);
        if (_bytes.Written.Length > EventRun.BytesMax)
            throw new IOException($"The receipts of block {height} are too large to be kept.");
        await log.AppendAsync([new EventRun(height, Count: 1, height, _bytes.Written)]);
        Publish(new Progress(height + 1, block.Proposals is [] ? earlier : height, Failure: null));
    }

    public ValueTask FlushAsync() => log.FlushAsync();

    /// <summary>Tells readers that no more blocks will be written.</summary>
    public void End(Exception failure) => Publish(new Progress(_progress.Next, _progress.LastDecision, failure));

    /// <summary>Waits until a block has been written, or the log has failed. Queries see a block shortly before it is written.</summary>
    public async ValueTask<Progress> WaitForAsync(ulong height, CancellationToken cancellationToken)
    {
        Progress progress = _progress;
        for (; progress.Next <= height && progress.Failure is null; progress = _progress)
            await progress.Replaced.Task.WaitAsync(cancellationToken);
        return progress;
    }

    /// <summary>Reads the blocks from a height on, each as the bytes of its <see cref="BlockReceipts"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The height is before <see cref="First"/>.</exception>
    public IAsyncEnumerable<EventRun> ReadFromAsync(ulong height, CancellationToken cancellationToken) =>
        log.ReadAsync(height, cancellationToken);

    /// <summary>Returns a block's receipts, or null if the log ends before it.</summary>
    /// <inheritdoc cref="ReadFromAsync"/>
    public async Task<BlockReceipts?> ReadAsync(ulong height, CancellationToken cancellationToken)
    {
        await foreach (EventRun run in ReadFromAsync(height, cancellationToken))
            return run.Height == height ? BcsFormat.FromBytes<BlockReceipts>(run.Bytes.Span) : null;
        return null;
    }

    private void Publish(Progress progress)
    {
        Progress replaced = _progress;
        _progress = progress;
        replaced.Replaced.TrySetResult();
    }

    /// <param name="Next">The height of the next block to be written.</param>
    /// <param name="LastDecision">The height of the last block that decided a proposal, or 0 if none is known.</param>
    /// <param name="Failure">The reason why no more blocks are written, or null.</param>
    internal sealed record Progress(ulong Next, ulong LastDecision, Exception? Failure)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

using Walrus.Core.Bcs;
using Walrus.Ledger.Journals;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Consensus.Peers;

/// <summary>
/// Serves the decisions that this process has (consensus 8). Decisions are self-certifying, so a process can follow the ledger without a
/// node or an account.
/// </summary>
internal sealed class DecisionArchive(ILedgerJournal journal, LedgerReplica replica, NetworkClock clock)
{
    public const int BatchSize = 64;

    private static readonly TimeSpan LongPoll = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private (ulong From, ulong Head, Task<ReadOnlyMemory<byte>> Answer)? _last;

    private ulong Head => replica.Read(static machine => machine.Head.Height);

    /// <summary>Waits briefly for the decision at this height, if it is the next height.</summary>
    public async Task WaitAsync(ulong height, CancellationToken cancellationToken)
    {
        Task moved = replica.NextMove();
        if (Head + 1 == height)
            await moved.WaitAsync(LongPoll, clock.Underlying, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>
    /// Returns the encoded decisions starting at a height. The result is empty if this process does not have that block, or if a single
    /// operator ordered it.
    /// </summary>
    /// <remarks>All peers that waited for a block request it at the same time, so the last response is cached and shared.</remarks>
    public Task<ReadOnlyMemory<byte>> ServeAsync(ulong from, CancellationToken cancellationToken)
    {
        ulong head = Head;
        if (from == 0 || from > head)
            return Task.FromResult(ReadOnlyMemory<byte>.Empty);
        TaskCompletionSource<ReadOnlyMemory<byte>> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_last is { Answer.IsFaulted: false } last && (last.From, last.Head) == (from, head))
                return last.Answer.WaitAsync(cancellationToken);
            _last = (from, head, answer.Task);
        }

        return ShareAsync(from, answer);
    }

    private async Task<ReadOnlyMemory<byte>> ShareAsync(ulong from, TaskCompletionSource<ReadOnlyMemory<byte>> answer)
    {
        Task<ReadOnlyMemory<byte>> read = ReadAsync(from, CancellationToken.None);
        await ((Task)read).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        answer.SetFromTask(read);
        return await answer.Task;
    }

    private async Task<ReadOnlyMemory<byte>> ReadAsync(ulong from, CancellationToken cancellationToken)
    {
        BcsWriter writer = new();
        if (await FindPositionAsync(from, cancellationToken) is not { } position)
            return writer.Written;
        int count = 0;
        await foreach (JournalRecord record in journal.ReadAsync(position, cancellationToken))
        {
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is not JournalEntry.Appended entry)
                continue;
            if (entry.Seal.IsEmpty || count++ == BatchSize || writer.Written.Length > ConsensusLimits.BatchBytes / 4)
                break;
            MessageFormat.Write(writer, BcsFormat.FromBytes<Seal>(entry.Seal.Span).ToDecision(entry.Block));
        }

        return writer.Written;
    }

    /// <summary>Returns the seal of the block at a height, or null if the block has none.</summary>
    public async Task<Seal?> FindSealAsync(ulong height, CancellationToken cancellationToken) =>
        height > 0 && await FindPositionAsync(height, cancellationToken) is { } position
        && await journal.FindAsync(position, cancellationToken) is { } record
        && BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended { Seal: { IsEmpty: false } seal }
            ? BcsFormat.FromBytes<Seal>(seal.Span)
            : null;

    private async Task<long?> FindPositionAsync(ulong height, CancellationToken cancellationToken) =>
        (await JournalBlocks.LocateAsync(journal, height, cancellationToken))?.Position;
}

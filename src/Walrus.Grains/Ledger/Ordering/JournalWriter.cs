using Walrus.Core.Bcs;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Journals;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// The one writer of an operator's journal, whoever orders the ledger. While it leads the replica, that stops following the journal and
/// takes up the blocks that were executed on it once they are durable. So no block is visible before it is
/// in the journal. A full journal refuses an append for certain. Any other failure ends the writer: another process writes, or the outcome
/// is unknown.
/// </summary>
/// <param name="replica">The replica, which has applied the whole journal.</param>
/// <param name="journal">The journal, whose lock this process holds.</param>
/// <param name="time">Times the appends.</param>
/// <param name="ending">Set when the process stops: the holder disposes the writer as soon as it can.</param>
internal sealed class JournalWriter(LedgerReplica replica, ILedgerJournal journal, TimeProvider time, CancellationToken ending)
    : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Serves all blocks that were executed here.
    private readonly BcsWriter _entry = new();
    private long _head = replica.Position;
    private ulong _height = replica.MachineOfLead.Head.Height;
    private bool _leads = true;
    private int _disposed;

    /// <summary>The state at the head. Only <see cref="WriteAsync"/> changes it, so its caller reads without a lock.</summary>
    public LedgerMachine Machine => replica.MachineOfLead;

    public CancellationToken Ending => ending;

    /// <summary>Number of durable journal entries.</summary>
    public long Head => Volatile.Read(ref _head);

    /// <summary>Fails when the writer has ended.</summary>
    public Task Failure => _ended.Task;

    /// <summary>Writes a block that was executed on <see cref="Machine"/>, and commits it. One call at a time.</summary>
    /// <param name="block">The block.</param>
    /// <param name="movedTo">The clock's new offset, if it has moved since the last block.</param>
    /// <param name="cancellationToken">Ends the writer.</param>
    public async Task WriteAsync(PreparedBlock block, TimeSpan? movedTo, CancellationToken cancellationToken = default)
    {
        replica.ThrowIfFailed();
        Block executed = block.Produced.Block;
        _entry.Clear();
        new JournalEntry.Appended(executed).Write(_entry);
        if (replica.ReplaysOwnBlocks)
            block = Replay(executed, _entry.Written.Span);
        ReadOnlyMemory<byte>[] entries = movedTo is { } offset ? [EntryOf(offset), _entry.Written] : [_entry.Written];
        long head = await AppendAsync(entries, executed.Header.Height, cancellationToken);
        await replica.CommitAsync(block, head, _entry.Written.Length);
    }

    /// <summary>Makes the replica follow the journal again. Decided blocks reach all replicas that way.</summary>
    public void StopLeading()
    {
        _leads = false;
        replica.ReleaseTurn();
    }

    /// <summary>Appends the entry of a decided block, unless the journal has that height. Returns the journal's head.</summary>
    public Task<long> AppendDecidedAsync(ulong height, byte[] entry) => AppendAsync([entry], height, CancellationToken.None);

    /// <summary>Records a clock offset without a block. Returns the journal's head.</summary>
    public Task<long> AppendOffsetAsync(TimeSpan offset) => AppendAsync([EntryOf(offset)], height: null, CancellationToken.None);

    /// <summary>Gives the journal's lock and the replica back.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
            return;
        _ended.TrySetCanceled(CancellationToken.None);
        _ended.Task.Ignore();
        await journal.ReleaseWriterAsync();
        replica.EndLead(holdsTurn: _leads);
    }

    /// <summary>
    /// Executes a block again, from the bytes that other processes will read, on a layer of its own. Only that result is committed, so the
    /// nodes of this process sign nothing that was not replayed.
    /// </summary>
    private PreparedBlock Replay(Block made, ReadOnlySpan<byte> entry)
    {
        Block read = ((JournalEntry.Appended)BcsFormat.FromBytes<JournalEntry>(entry)).Block;
        for (int i = 0; i < Math.Min(read.Transactions.Length, made.Transactions.Length); i++)
            read.Transactions[i].TakeSignatureCheck(made.Transactions[i]);
        PreparedBlock replayed = Machine.PrepareClaimed(read);
        Block result = replayed.Produced.Block;
        if (result.Header == read.Header && result.Header == made.Header && result.Transactions.Length == read.Transactions.Length)
            return replayed;
        LedgerDivergedException diverged = new(made.Header.Height, "its bytes produce a different header");
        replica.Fail(diverged);
        throw diverged;
    }

    private static byte[] EntryOf(TimeSpan offset) => BcsFormat.ToBytes<JournalEntry>(new JournalEntry.ClockMoved(offset));

    private async Task<long> AppendAsync(ReadOnlyMemory<byte>[] entries, ulong? height, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (_ended.Task.IsCompleted)
                throw LedgerSequencer.Stopped();
            if (height > _height + 1)
                throw new JournalConflictException(_head + (long)(height - _height - 1), _head);
            if (height <= _height)
                return _head;
            long started = time.GetTimestamp();
            Volatile.Write(ref _head, await journal.AppendAsync(_head, entries, cancellationToken));
            replica.Blocks?.Appended(time.GetElapsedTime(started));
            _height = height ?? _height;
            return _head;
        }
        catch (Exception failure) when (failure is not JournalFullException)
        {
            _ended.TrySetException(failure);
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }
}

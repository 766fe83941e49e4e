using Walrus.Core.Bcs;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Journals;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>
/// The single writer of an operator's journal, regardless of who orders the ledger. While the writer leads the replica, the replica stops
/// following the journal and commits each block that was executed on it once the block is durable. No block is therefore visible before it
/// is in the journal. If the journal is full, the append has definitely failed. Any other failure stops the writer, because either another
/// process is writing or the outcome is unknown.
/// </summary>
/// <param name="replica">The replica, which has applied the whole journal.</param>
/// <param name="journal">The journal, whose lock this process holds.</param>
/// <param name="time">Times the appends.</param>
/// <param name="ending">Canceled when the process stops. The owner must then dispose the writer as soon as possible.</param>
internal sealed class JournalWriter(LedgerReplica replica, ILedgerJournal journal, TimeProvider time, CancellationToken ending)
    : IAsyncDisposable
{
    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // This buffer is reused for all blocks that are executed here.
    private readonly BcsWriter _entry = new();
    private long _head = replica.Position;
    private ulong _height = replica.MachineOfLead.Head.Height;
    private bool _leads = true;
    private int _disposed;

    /// <summary>
    /// The state at the head. Only <see cref="WriteAsync"/> changes it, so that method's caller can read it without a lock.
    /// </summary>
    public LedgerMachine Machine => replica.MachineOfLead;

    public CancellationToken Ending => ending;

    /// <summary>The number of durable journal entries.</summary>
    public long Head => Volatile.Read(ref _head);

    /// <summary>A task that fails when the writer stops.</summary>
    public Task Failure => _ended.Task;

    /// <summary>Writes a block that was executed on <see cref="Machine"/>, and commits it. Calls must not overlap.</summary>
    /// <param name="movedTo">The clock's new offset, if it has moved since the last block.</param>
    /// <param name="cancellationToken">Cancels the write, which stops the writer.</param>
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
        replica.ReleaseLock();
    }

    /// <summary>Appends the entry of a decided block, unless the journal has that height. Returns the journal's head.</summary>
    public Task<long> AppendDecidedAsync(ulong height, byte[] entry) => AppendAsync([entry], height, CancellationToken.None);

    /// <summary>Records a clock offset without a block. Returns the journal's head.</summary>
    public Task<long> AppendOffsetAsync(TimeSpan offset) => AppendAsync([EntryOf(offset)], height: null, CancellationToken.None);

    /// <summary>Releases the journal's lock and the replica.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
            return;
        _ended.TrySetCanceled(CancellationToken.None);
        _ended.Task.Ignore();
        try
        {
            await journal.ReleaseWriterAsync();
        }
        finally
        {
            replica.EndLead(holdsLock: _leads);
        }
    }

    /// <summary>
    /// Executes a block again on a separate layer, from the bytes that other processes will read. Only that result is committed, so this
    /// process's nodes sign only blocks that were replayed.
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
        await _lock.WaitAsync(cancellationToken);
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
        catch (Exception ex) when (ex is not JournalFullException)
        {
            _ended.TrySetException(ex);
            throw;
        }
        finally
        {
            _lock.Release();
        }
    }
}

using Walrus.Core.Bcs;
using Walrus.Ledger.Journals;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Writes this operator's journal once the committee orders the ledger. Every process that has a node brings the blocks that it has seen
/// decided, and each is appended once.
/// </summary>
internal sealed class DecisionWriter(ILedgerJournal journal, long head, ulong height, LedgerCondition condition) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _head = head;
    private ulong _height = height;

    /// <summary>Number of durable journal entries.</summary>
    public long Head => Volatile.Read(ref _head);

    /// <summary>Fails when the journal has another writer, or the outcome of an append is unknown.</summary>
    public Task Failure => _failed.Task;

    /// <summary>Appends the entry of a decided block, unless the journal has that height. Returns the journal's head.</summary>
    public Task<long> AppendAsync(ulong decided, byte[] entry) => AppendAsync(entry, decided);

    /// <summary>Records that this operator consents to a clock offset. Its nodes then vote for it.</summary>
    public Task<long> ConsentAsync(TimeSpan offset) =>
        AppendAsync(BcsFormat.ToBytes<JournalEntry>(new JournalEntry.ClockMoved(offset)), decided: null);

    /// <summary>Stops accepting entries.</summary>
    public void Dispose() => _failed.TrySetCanceled();

    private async Task<long> AppendAsync(byte[] entry, ulong? decided)
    {
        await _turn.WaitAsync();
        try
        {
            if (_failed.Task.IsCompleted)
                throw LedgerSequencer.Stopped();
            if (decided > _height + 1)
                throw new JournalConflictException(_head + (long)(decided - _height - 1), _head);
            if (decided is null || decided > _height)
                Volatile.Write(ref _head, await journal.AppendAsync(_head, [entry]));
            _height = Math.Max(_height, decided ?? 0);
            return _head;
        }
        catch (JournalFullException full)
        {
            condition.Fail(full);
            throw;
        }
        catch (Exception failure)
        {
            _failed.TrySetException(failure);
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }
}

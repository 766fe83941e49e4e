using System.Runtime.CompilerServices;

namespace Walrus.Storage.Journals;

/// <summary>
/// An in-memory journal that several silos in one process can share. There is no other process to lock out, so writers are fenced only by
/// the expected position. Disposing it has no effect, so the records stay readable for a silo that restarts.
/// </summary>
internal sealed class MemoryLedgerJournal : ILedgerJournal
{
    private readonly Lock _gate = new();
    private readonly AppendSignal _appended = new();

    // Record 0, and then the records from the first position on.
    private readonly List<ReadOnlyMemory<byte>> _records = [];
    private List<ReadOnlyMemory<byte>> _beginning = [];
    private long _first = ILedgerJournal.Whole;
    private long _bytes;
    private bool _acquired;

    /// <inheritdoc/>
    public bool CanPrune => true;

    private long Dropped => _first - ILedgerJournal.Whole;

    private long Head => _records.Count + Dropped;

    /// <inheritdoc/>
    public ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_gate)
        {
            _acquired = true;
            return ValueTask.FromResult(Head);
        }
    }

    /// <inheritdoc/>
    public ValueTask<long> AppendAsync(
        long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records, CancellationToken cancellationToken = default)
    {
        JournalLimits.Check(records);
        cancellationToken.ThrowIfCancellationRequested();
        long head;
        lock (_gate)
        {
            if (!_acquired)
                throw new InvalidOperationException("Acquire the writer before the first append.");
            if (expectedPosition != Head)
                throw new JournalConflictException(expectedPosition, Head);
            foreach (ReadOnlyMemory<byte> record in records)
                Add(record);
            head = Head;
        }
        _appended.Set();
        return ValueTask.FromResult(head);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<JournalRecord> ReadAsync(
        long from, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(from);
        long head = await GetHeadAsync(cancellationToken);
        for (long position = from; position < head; position++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ReadOnlyMemory<byte> record;
            lock (_gate)
                record = At(position);
            yield return new JournalRecord(position, record);
        }
    }

    /// <inheritdoc/>
    public ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default)
    {
        lock (_gate)
            return ValueTask.FromResult(Head);
    }

    /// <inheritdoc/>
    public async ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Task appended = _appended.Next;
            if (await GetHeadAsync(cancellationToken) > position)
                return;
            await appended.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Does nothing, because the journal has no writer lock and may be shared.</summary>
    public ValueTask ReleaseWriterAsync() => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask<long> GetFirstAsync(CancellationToken cancellationToken = default)
    {
        lock (_gate)
            return ValueTask.FromResult(_first);
    }

    /// <inheritdoc/>
    public ValueTask<long?> MeasureAsync(CancellationToken cancellationToken = default)
    {
        lock (_gate)
            return ValueTask.FromResult<long?>(_bytes);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBeginningAsync(
        long first, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        List<ReadOnlyMemory<byte>> frames;
        lock (_gate)
            frames = first == _first ? _beginning : throw new JournalPrunedException(first, _first);
        await foreach (ReadOnlyMemory<byte> frame in frames.ToAsyncEnumerable().WithCancellation(cancellationToken))
            yield return frame;
    }

    /// <inheritdoc/>
    public async ValueTask BeginAtAsync(
        JournalRecord first, IAsyncEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken = default)
    {
        await this.RequireMayBeginAtAsync(first, cancellationToken);
        List<ReadOnlyMemory<byte>> beginning =
            await frames.Select(static frame => (ReadOnlyMemory<byte>)frame.ToArray()).ToListAsync(cancellationToken);
        lock (_gate)
        {
            if (first.Position < _first)
                throw new JournalPrunedException(first.Position, _first);
            int count = (int)(Math.Min(first.Position, Head) - _first);
            _bytes -= _records.GetRange(1, count).Sum(static record => (long)record.Length);
            _records.RemoveRange(1, count);
            (_first, _beginning) = (first.Position, beginning);
            if (_records.Count == 1)
                Add(first.Bytes);
        }
        _appended.Set();
    }

    private void Add(ReadOnlyMemory<byte> record)
    {
        _records.Add(record.ToArray());
        _bytes += record.Length;
    }

    private ReadOnlyMemory<byte> At(long position) => position == 0 ? _records[0]
        : position >= _first ? _records[(int)(position - Dropped)]
        : throw new JournalPrunedException(position, _first);
}

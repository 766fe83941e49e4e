using Walrus.Storage.Journals;

namespace Walrus.Storage.Postgres.Recovery;

/// <summary>The newest journal records that a process has read or written, within a budget of memory. Any thread may use it.</summary>
internal sealed class RecentRecords(long budget)
{
    // The approximate memory of a record in addition to its bytes.
    private const int Overhead = 100;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, ReadOnlyMemory<byte>> _records = [];
    private readonly PriorityQueue<long, long> _oldestFirst = new();
    private long _bytes, _end, _evictedBelow;

    /// <summary>The position after the newest record, or 0 if there is none.</summary>
    public long End => Volatile.Read(ref _end);

    /// <summary>Keeps a record, which must not change afterwards. Returns false if another one is known at its position.</summary>
    public bool TryAdd(JournalRecord record)
    {
        lock (_lock)
        {
            if (_records.TryGetValue(record.Position, out ReadOnlyMemory<byte> known))
                return known.Span.SequenceEqual(record.Bytes.Span);
            if (record.Position < _evictedBelow)
                return true;

            _records.Add(record.Position, record.Bytes);
            _oldestFirst.Enqueue(record.Position, record.Position);
            _bytes += record.Bytes.Length + Overhead;
            Volatile.Write(ref _end, Math.Max(_end, record.Position + 1));
            while (_bytes > budget && _records.Count > 1)
                EvictOldest();
            return true;
        }
    }

    public JournalRecord? Find(long position)
    {
        lock (_lock)
            return _records.TryGetValue(position, out ReadOnlyMemory<byte> bytes) ? new JournalRecord(position, bytes) : null;
    }

    public JournalRecord? FindNewest()
    {
        lock (_lock)
            return Find(_end - 1);
    }

    /// <summary>Lists the newest records as far back as none is missing, the oldest first.</summary>
    public List<JournalRecord> ListTail()
    {
        List<JournalRecord> tail = [];
        lock (_lock)
        {
            while (Find(_end - 1 - tail.Count) is { } record)
                tail.Add(record);
        }

        tail.Reverse();
        return tail;
    }

    private void EvictOldest()
    {
        long position = _oldestFirst.Dequeue();
        _records.Remove(position, out ReadOnlyMemory<byte> bytes);
        _bytes -= bytes.Length + Overhead;
        _evictedBelow = position + 1;
    }
}

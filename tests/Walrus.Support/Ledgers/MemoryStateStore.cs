using System.Collections.Immutable;
using Walrus.Ledger.Stores;

namespace Walrus.Support.Ledgers;

/// <summary>An in-memory state store that counts reads and writes, and can simulate failures or the loss of its last batches.</summary>
internal sealed class MemoryStateStore : IStateStore
{
    private static readonly Comparer<StateEntry> ByKey =
        Comparer<StateEntry>.Create(static (left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));

    private readonly Stack<ImmutableSortedSet<StateEntry>> _earlier = [];

    public ImmutableSortedSet<StateEntry> Entries { get; private set; } = ImmutableSortedSet.Create<StateEntry>(ByKey);

    /// <summary>The total number of lookups, scans and scanned entries.</summary>
    public long Reads { get; private set; }

    public long ReadBytes { get; private set; }

    public long WrittenBytes { get; private set; }

    public int LargestBatch { get; private set; }

    /// <summary>Runs before each read and write, and may throw.</summary>
    public Action? BeforeAccess { get; set; }

    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        CountRead();
        byte[]? value = Entries.TryGetValue(new StateEntry(key.ToArray(), []), out StateEntry found) ? found.Value : null;
        ReadBytes += value?.Length ?? 0;
        return value;
    }

    public IEnumerable<StateEntry> Scan(byte[] first, byte[] end, bool descending)
    {
        CountRead();
        foreach (StateEntry entry in Range(Entries, first, end, descending))
        {
            CountRead();
            ReadBytes += entry.Value.Length;
            yield return entry;
        }
    }

    public void Write(IReadOnlyList<StateChange> batch)
    {
        BeforeAccess?.Invoke();
        ImmutableSortedSet<StateEntry>.Builder entries = Entries.ToBuilder();
        foreach ((byte[] key, byte[]? value, byte[]? end) in batch)
        {
            WrittenBytes += key.Length + (value?.Length ?? 0);
            entries.ExceptWith(end is null ? [new StateEntry(key, [])] : Range(entries.ToImmutable(), key, end, descending: false));
            if (value is not null)
                entries.Add(new StateEntry(key, value));
        }

        LargestBatch = Math.Max(LargestBatch, batch.Count);
        _earlier.Push(Entries);
        Entries = entries.ToImmutable();
    }

    public IStateView OpenView() => new View(Copy());

    public MemoryStateStore Copy() => new() { Entries = Entries };

    /// <summary>Discards the last batches, as a power failure would.</summary>
    public MemoryStateStore Lose(int batches)
    {
        for (int i = 0; i < batches && _earlier.Count > 0; i++)
            Entries = _earlier.Pop();
        return this;
    }

    private static IEnumerable<StateEntry> Range(ImmutableSortedSet<StateEntry> entries, byte[] first, byte[] end, bool descending)
    {
        (int start, int stop) = (IndexOf(first), IndexOf(end));
        return Enumerable.Range(0, stop - start).Select(i => entries[descending ? stop - 1 - i : start + i]);

        int IndexOf(byte[] key) => entries.IndexOf(new StateEntry(key, [])) is var index && index < 0 ? ~index : index;
    }

    private void CountRead()
    {
        BeforeAccess?.Invoke();
        Reads++;
    }

    private sealed class View(MemoryStateStore copy) : IStateView
    {
        public byte[]? Find(ReadOnlySpan<byte> key) => copy.Find(key);

        public IEnumerable<StateEntry> Scan(byte[] first, byte[] end, bool descending) => copy.Scan(first, end, descending);

        public void Dispose() => copy.BeforeAccess = static () => Assert.Fail("The view was read after its end.");
    }
}

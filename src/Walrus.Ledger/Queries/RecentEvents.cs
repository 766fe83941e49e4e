using System.Collections.Immutable;
using Walrus.Ledger.Events;

namespace Walrus.Ledger.Queries;

/// <summary>Keeps the events of the latest blocks in memory. Older events must be read from the blocks.</summary>
internal sealed class RecentEvents(int retainedBlocks, int retainedEvents)
{
    private readonly Queue<ImmutableArray<LedgerEvent>> _blocks = [];
    private readonly List<LedgerEvent> _events = [];
    private int _dropped;

    /// <summary>The position of the oldest retained event, or of the next event if none is retained.</summary>
    public ulong First { get; private set; }

    /// <summary>Removes all events and sets the position of the next event.</summary>
    public void StartAt(ulong position)
    {
        _blocks.Clear();
        _events.Clear();
        _dropped = 0;
        First = position;
    }

    public void Add(ImmutableArray<LedgerEvent> events)
    {
        _blocks.Enqueue(events);
        _events.AddRange(events);
        while (_blocks.Count > retainedBlocks || (_blocks.Count > 1 && _events.Count - _dropped > retainedEvents))
            Drop(_blocks.Dequeue().Length);
        // Compact the list only when half of its entries have been dropped.
        if (_dropped < _events.Count / 2)
            return;
        _events.RemoveRange(0, _dropped);
        _dropped = 0;
    }

    /// <summary>
    /// Returns up to <paramref name="limit"/> events, starting at <paramref name="position"/> or <see cref="First"/>, whichever is later.
    /// </summary>
    public IReadOnlyList<LedgerEvent> From(ulong position, int limit)
    {
        ulong skip = position > First ? position - First : 0;
        ulong available = (ulong)(_events.Count - _dropped);
        return skip >= available ? [] : _events.GetRange(_dropped + (int)skip, (int)Math.Min(available - skip, (ulong)limit));
    }

    private void Drop(int gone)
    {
        First += (ulong)gone;
        _dropped += gone;
    }
}

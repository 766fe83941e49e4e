namespace Walrus.Core.Buffers;

/// <summary>Keeps the most recently used values, up to a total weight. Safe for concurrent use.</summary>
/// <param name="capacity">
/// The maximum total weight. This is a count if every value has weight 1, and otherwise usually a size in bytes.
/// </param>
/// <param name="removed">Called for each value that is removed from the cache, while the cache's lock is held.</param>
internal sealed class LruCache<TKey, TValue>(long capacity, Action<TValue>? removed = null)
    where TKey : notnull
    where TValue : class
{
    private readonly Lock _gate = new();
    private readonly LinkedList<Entry> _byUse = new();
    private readonly Dictionary<TKey, LinkedListNode<Entry>> _byKey = [];
    private long _weight;

    /// <summary>The total weight of the cached values.</summary>
    public long Weight => Volatile.Read(ref _weight);

    /// <summary>Returns the value for a key and marks it as recently used, or returns null if the key is not cached.</summary>
    public TValue? Find(TKey key)
    {
        lock (_gate)
        {
            if (!_byKey.TryGetValue(key, out LinkedListNode<Entry>? node))
                return null;
            _byUse.Remove(node);
            _byUse.AddFirst(node);
            return node.Value.Value;
        }
    }

    /// <summary>
    /// Returns the existing value for the key, or adds and returns the given value. A value whose weight exceeds the capacity is not
    /// cached.
    /// </summary>
    public TValue GetOrAdd(TKey key, TValue value, long weight = 1)
    {
        lock (_gate)
        {
            if (Find(key) is { } known)
                return known;
            if (weight > capacity)
                return value;
            while (_weight > capacity - weight)
                Remove(_byUse.Last!);
            _byKey.Add(key, _byUse.AddFirst(new Entry(key, value, weight)));
            _weight += weight;
            return value;
        }
    }

    /// <summary>Removes a key if it still maps to this value.</summary>
    public void Remove(TKey key, TValue value)
    {
        lock (_gate)
        {
            if (_byKey.TryGetValue(key, out LinkedListNode<Entry>? node) && ReferenceEquals(node.Value.Value, value))
                Remove(node);
        }
    }

    private void Remove(LinkedListNode<Entry> node)
    {
        _byKey.Remove(node.Value.Key);
        _byUse.Remove(node);
        _weight -= node.Value.Weight;
        removed?.Invoke(node.Value.Value);
    }

    private readonly record struct Entry(TKey Key, TValue Value, long Weight);
}

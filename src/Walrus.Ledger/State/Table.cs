using Walrus.Ledger.Stores;

namespace Walrus.Ledger.State;

/// <summary>
/// A keyed part of the state. A child table overlays its changes on its parent, and commits all of them or none. Values are immutable, so a
/// reader of the parent never sees a partial change. The bottom layer is in memory or in a store.
/// </summary>
internal sealed class Table<TKey, TValue>(Table<TKey, TValue>? parent = null) : ILayer
    where TKey : notnull, IComparable<TKey>
    where TValue : class
{
    // Clearing a dictionary takes time proportional to its capacity, so one large transaction would slow down every small one after it. A
    // large dictionary is therefore reused only if it was reasonably full.
    private const int AlwaysKept = 256;
    private const int SparsestKept = 8;

    private Dictionary<TKey, TValue?>? _own;
    private StoredTable<TKey, TValue>? _stored;
    private bool _hidesParent;

    /// <summary>The keys that this layer wrote or removed, in no particular order. Sort them if the order matters.</summary>
    public IReadOnlyCollection<TKey> ChangedKeys => _own?.Keys ?? (IReadOnlyCollection<TKey>)[];

    public Table<TKey, TValue>? Parent { get; } = parent;

    /// <summary>A callback for each key that is set or removed in an in-memory bottom layer.</summary>
    public Action<TKey>? Changed { get; set; }

    private Table<TKey, TValue>? Below => _hidesParent ? null : Parent;

    public TValue? Find(TKey key)
    {
        for (Table<TKey, TValue>? layer = this; layer is not null; layer = layer.Below)
        {
            if (layer._own is { } own && own.TryGetValue(key, out TValue? value))
                return value;
            if (layer._stored is { } stored)
                return stored.Find(key);
        }

        return null;
    }

    public void Set(TKey key, TValue value) => Change(key, value);

    public void Remove(TKey key) => Change(key, null);

    /// <summary>Removes every entry at once. Neither <see cref="ChangedKeys"/> nor <see cref="Changed"/> reports them.</summary>
    public void RemoveAll()
    {
        _stored?.RemoveAll();
        _own = null;
        _hidesParent = true;
    }

    /// <summary>Moves this bottom layer's entries to a store, which holds them from then on.</summary>
    public void MoveTo(StoredTable<TKey, TValue> stored)
    {
        foreach ((TKey key, TValue? value) in _own ?? [])
            stored.Set(key, value);
        (_own, _stored) = (null, stored);
    }

    /// <summary>Applies this layer's changes to the parent and resets this layer.</summary>
    public void Commit()
    {
        if (_hidesParent)
            Parent!.RemoveAll();
        _hidesParent = false;
        if (_own is null)
            return;
        foreach ((TKey key, TValue? value) in _own)
            Parent!.Change(key, value);
        Clear();
    }

    /// <summary>Undoes this layer's changes.</summary>
    public void Clear()
    {
        _hidesParent = false;
        if (_own is null || _own.Count == 0)
            return;
        if (_own.Capacity > Math.Max(AlwaysKept, _own.Count * SparsestKept))
            _own = null;
        else
            _own.Clear();
    }

    /// <summary>Returns the number of entries. On any layer other than the bottom layer, this enumerates the whole table.</summary>
    public long Count() => Parent is null ? _stored?.Count ?? _own?.Count ?? 0 : Unordered().LongCount();

    /// <summary>Enumerates all entries in no particular order. Use it only if the order cannot affect the result, as in a sum.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Unordered()
    {
        if (_own is not null)
        {
            foreach ((TKey key, TValue? value) in _own)
            {
                if (value is not null)
                    yield return new KeyValuePair<TKey, TValue>(key, value);
            }
        }

        foreach (KeyValuePair<TKey, TValue> entry in _stored?.Ascending() ?? Below?.Unordered() ?? [])
        {
            if (_own?.ContainsKey(entry.Key) != true)
                yield return entry;
        }
    }

    /// <summary>Enumerates all entries in key order. A bottom layer in a store streams them.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Ascending() => _stored?.Ascending() ?? Sorted();

    /// <summary>Returns a copy of all entries in key order. Use it only for small tables.</summary>
    public IReadOnlyList<KeyValuePair<TKey, TValue>> Sorted()
    {
        List<KeyValuePair<TKey, TValue>> entries = [.. Unordered()];
        entries.Sort(static (left, right) => left.Key.CompareTo(right.Key));
        return entries;
    }

    private void Change(TKey key, TValue? value)
    {
        if (_stored is not null)
            _stored.Set(key, value);
        else if (value is null && Parent is null)
            _own?.Remove(key);
        else
            (_own ??= [])[key] = value;
        Changed?.Invoke(key);
    }
}

namespace Walrus.Ledger.Stores;

/// <summary>A table's share of the cache capacity, in sixteenths. Three tables get a large share, and four get a small share.</summary>
internal enum CacheShare
{
    Small = 1,
    Large = 4,
}

/// <summary>Keeps the rows of a large table in the store, and caches recently used rows.</summary>
internal sealed class StoredTable<TKey, TValue>
    where TKey : notnull
    where TValue : class
{
    private readonly StoreSession _session;
    private readonly Section _section;
    private readonly KeyFormat<TKey> _keys;
    private readonly ValueFormat<TValue> _values;
    private readonly long _cacheBytes;
    private ValueCache<TKey, TValue> _cache;
    private Dictionary<TKey, TValue?> _unsaved = [];
    private long _savedCount;

    public StoredTable(StoreSession session, Section section, KeyFormat<TKey> keys, ValueFormat<TValue> values, CacheShare share)
    {
        (_session, _section, _keys, _values) = (session, section, keys, values);
        _cacheBytes = session.Options.CacheBytes / 16 * (int)share;
        _cache = new(_cacheBytes);
        if (session.IsNew)
            SaveCount();
        else
            Count = _savedCount = (long)session.Get(CountKey, Total.Format).Value;
        session.Saving += Save;
        session.EpochBegan += () => _cache.BeginEpoch();
    }

    public long Count { get; private set; }

    /// <summary>Called with the old and the new value of each row that is set or removed.</summary>
    public Action<TValue?, TValue?>? Follow { get; init; }

    /// <summary>Saves the parts of a new value that have rows of their own, and returns the value to keep in this table.</summary>
    public Func<TValue, TValue>? Split { get; init; }

    /// <summary>Counts the items in a value that can grow without limit, such as the blobs of a pool or the copies of a blob.</summary>
    public Func<TValue, int>? CountItems { get; init; }

    private byte[] CountKey => [(byte)Section.RowCounts, (byte)_section];

    public TValue? Find(TKey key)
    {
        if (TryFindInMemory(key, out TValue? value))
            return value;
        byte[]? bytes = _session.Find(_keys.Encode(_section, key));
        value = bytes is null ? null : _session.Decode(bytes, _values);
        Cache(key, value, bytes?.Length ?? 0);
        return value;
    }

    /// <summary>Sets a row, or removes it if the value is null.</summary>
    public void Set(TKey key, TValue? value)
    {
        Follow?.Invoke(Find(key), value);
        bool exists = Contains(key);
        if (!exists && value is null)
            return;
        Count += (value is null ? 0 : 1) - (exists ? 1 : 0);
        _unsaved[key] = value is null || Split is null ? value : Split(value);
        _session.CountChange();
    }

    /// <summary>Removes all rows without visiting them, so <see cref="Follow"/> is not called.</summary>
    public void RemoveAll()
    {
        if (Count == 0)
            return;
        _session.DeleteRange([(byte)_section], [(byte)(_section + 1)]);
        _cache = new(_cacheBytes);
        _unsaved = [];
        Count = 0;
        SaveCount();
    }

    /// <summary>Streams every row, bypassing the cache.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Ascending()
    {
        long found = 0;
        foreach ((TKey key, byte[] value) in _session.Scan(_section, _keys))
        {
            found++;
            yield return KeyValuePair.Create(key, _session.Decode(value, _values));
        }

        if (found != Count)
            throw _session.Unusable($"{_section} has {found} entries instead of {Count}");
    }

    private bool Contains(TKey key) =>
        TryFindInMemory(key, out TValue? value) ? value is not null : _session.Find(_keys.Encode(_section, key)) is not null;

    private bool TryFindInMemory(TKey key, out TValue? value)
    {
        _session.RequireIntact();
        return _unsaved.TryGetValue(key, out value) || _savedCount == 0 || _cache.TryFind(key, out value);
    }

    private void Cache(TKey key, TValue? value, int length) =>
        _cache.Set(key, value, length, value is null ? 0 : CountItems?.Invoke(value) ?? 0);

    private void Save()
    {
        if (_unsaved.Count == 0)
            return;
        foreach ((TKey key, TValue? value) in _unsaved)
        {
            int length = _session.Put(_keys.Encode(_section, key), value, _values);
            Cache(key, value, length);
        }

        _unsaved = [];
        if (Count != _savedCount)
            SaveCount();
    }

    private void SaveCount()
    {
        _session.Put(CountKey, new Total((ulong)Count), Total.Format);
        _savedCount = Count;
    }
}

namespace Walrus.Ledger.Stores;

/// <summary>
/// Remembers recently used values, and keys that have none. When the young half is full, the old half is dropped. Thread-safe.
/// </summary>
internal sealed class ValueCache<TKey, TValue>(long capacityBytes)
    where TKey : notnull
    where TValue : class
{
    private const long BytesPerEntry = 128;
    private const long BytesPerEncodedByte = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, TValue?> _pinned = [];
    private Dictionary<TKey, Entry> _young = [];
    private Dictionary<TKey, Entry> _old = [];
    private long _youngBytes;

    private readonly record struct Entry(TValue? Value, long Bytes);

    public bool TryFind(TKey key, out TValue? value)
    {
        lock (_lock)
        {
            if (!_young.TryGetValue(key, out Entry entry))
            {
                if (!_old.Remove(key, out entry))
                    return _pinned.TryGetValue(key, out value);
                AddYoung(key, entry);
            }

            value = entry.Value;
            return true;
        }
    }

    /// <summary>A pinned value stays until it is replaced, and does not count towards the capacity.</summary>
    public void Set(TKey key, TValue? value, int encodedLength, bool isPinned)
    {
        lock (_lock)
        {
            _pinned.Remove(key);
            _old.Remove(key);
            if (_young.Remove(key, out Entry former))
                _youngBytes -= former.Bytes;
            if (isPinned)
                _pinned.Add(key, value);
            else
                AddYoung(key, new Entry(value, BytesPerEntry + BytesPerEncodedByte * encodedLength));
        }
    }

    private void AddYoung(TKey key, Entry entry)
    {
        if (_youngBytes + entry.Bytes > capacityBytes / 2)
        {
            _old.Clear();
            (_young, _old, _youngBytes) = (_old, _young, 0);
        }

        _young.Add(key, entry);
        _youngBytes += entry.Bytes;
    }
}

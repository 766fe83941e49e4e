namespace Walrus.Ledger.Stores;

/// <summary>
/// A thread-safe cache of recently used values and missing keys. It has two generations, and drops the older generation when the newer one
/// is full.
/// </summary>
/// <remarks>
/// A value with many items does not count against the capacity, and stays cached until it is unused for an epoch. Otherwise, cheap requests
/// that alternate between a few such values would stall the ledger by decoding them repeatedly.
/// </remarks>
internal sealed class ValueCache<TKey, TValue>(long capacityBytes)
    where TKey : notnull
    where TValue : class
{
    private const long BytesPerEntry = 128;
    private const long BytesPerEncodedByte = 4;
    private const long BytesPerItem = 256;
    private const int MaxUnpinnedItems = 128;

    private readonly Lock _lock = new();
    private Dictionary<TKey, TValue?> _pinned = [];
    private Dictionary<TKey, TValue?> _pinnedLastEpoch = [];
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
                    return TryFindPinned(key, out value);
                AddYoung(key, entry);
            }

            value = entry.Value;
            return true;
        }
    }

    public void Set(TKey key, TValue? value, int encodedLength, int items)
    {
        lock (_lock)
        {
            _pinned.Remove(key);
            _pinnedLastEpoch.Remove(key);
            _old.Remove(key);
            if (_young.Remove(key, out Entry former))
                _youngBytes -= former.Bytes;
            if (items > MaxUnpinnedItems)
                _pinned.Add(key, value);
            else
                AddYoung(key, new Entry(value, BytesPerEntry + Math.Max(BytesPerEncodedByte * encodedLength, BytesPerItem * items)));
        }
    }

    public void BeginEpoch()
    {
        lock (_lock)
            (_pinnedLastEpoch, _pinned) = (_pinned, []);
    }

    private bool TryFindPinned(TKey key, out TValue? value)
    {
        if (_pinnedLastEpoch.Remove(key, out value))
            _pinned.Add(key, value);
        return _pinned.TryGetValue(key, out value);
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

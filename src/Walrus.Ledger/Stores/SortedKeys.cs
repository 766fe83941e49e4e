namespace Walrus.Ledger.Stores;

/// <summary>An ordered set of keys. The keys are kept in the store if a session is given, and otherwise in memory.</summary>
internal sealed class SortedKeys<T>(StoreSession? session, Section section, KeyFormat<T> keys) where T : struct, IComparable<T>
{
    private readonly SortedSet<T> _inMemory = [];

    /// <summary>Removes one key and adds another. Either may be null.</summary>
    public void Replace(T? before, T? after)
    {
        if (Nullable.Equals(before, after))
            return;
        if (before is { } removed)
            Set(removed, isPresent: false);
        if (after is { } added)
            Set(added, isPresent: true);
    }

    /// <summary>Lazily enumerates the keys between two inclusive bounds.</summary>
    public IEnumerable<T> Between(T first, T last, bool descending = false)
    {
        if (first.CompareTo(last) > 0)
            return [];
        if (session is not null)
            return session.Scan(section, keys, first, last, descending).Select(static entry => entry.Key);
        SortedSet<T> view = _inMemory.GetViewBetween(first, last);
        return descending ? view.Reverse() : view;
    }

    public IEnumerable<T> From(T first) => Between(first, keys.Last);

    private void Set(T key, bool isPresent)
    {
        if (session is null)
        {
            _ = isPresent ? _inMemory.Add(key) : _inMemory.Remove(key);
            return;
        }

        session.Put(keys.Encode(section, key), isPresent ? [] : null);
        session.CountChange();
    }
}

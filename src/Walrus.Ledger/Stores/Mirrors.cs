using Walrus.Ledger.State;

namespace Walrus.Ledger.Stores;

/// <summary>Persists the small parts of the state that stay in memory. The stored copies are read only when the ledger is opened.</summary>
internal static class Mirrors
{
    /// <summary>Persists a cell. An optional cell is not stored until it changes, so older stores need not have it.</summary>
    public static void Mirror<T>(this StoreSession session, Section section, Cell<T> cell, ValueFormat<T> format, bool isOptional = false)
        where T : class
    {
        byte[] key = [(byte)section];
        T? saved = null;
        if (isOptional && session.Find(key) is null)
            saved = cell.Value;
        else if (!session.IsNew)
            cell.Value = saved = session.Get(key, format);
        session.Saving += () =>
        {
            if (!ReferenceEquals(cell.Value, saved))
                session.Put(key, cell.Value, format);
            saved = cell.Value;
        };
    }

    public static void Mirror<TKey, TValue>(
        this StoreSession session, Section section, Table<TKey, TValue> table, KeyFormat<TKey> keys, ValueFormat<TValue> format)
        where TKey : notnull, IComparable<TKey>
        where TValue : class
    {
        HashSet<TKey> unsaved = [.. table.ChangedKeys];
        foreach ((TKey key, byte[] value) in session.IsNew ? [] : session.Scan(section, keys))
            table.Set(key, session.Decode(value, format));
        table.Changed = key => unsaved.Add(key);
        session.Saving += () =>
        {
            foreach (TKey key in unsaved)
                session.Put(keys.Encode(section, key), table.Find(key), format);
            unsaved.Clear();
        };
    }
}

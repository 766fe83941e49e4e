using System.Collections.Immutable;
using Walrus.Core.Bcs;

namespace Walrus.Ledger.State;

/// <summary>Validates the entries of a serialized map, whose keys must be unique and in ascending order (ledger format).</summary>
internal static class SortedEntries
{
    /// <summary>Creates a map from sorted entries.</summary>
    /// <exception cref="BcsException">The keys are out of order or contain a duplicate.</exception>
    public static ImmutableSortedDictionary<TKey, TValue> ToMap<TKey, TValue>(this KeyValuePair<TKey, TValue>[] entries)
        where TKey : notnull =>
        ImmutableSortedDictionary.CreateRange(entries.RequireAscending(static entry => entry.Key));

    /// <summary>Creates a map from values that are sorted by the selected key.</summary>
    /// <exception cref="BcsException">The keys are out of order or contain a duplicate.</exception>
    public static ImmutableSortedDictionary<TKey, TValue> ToMap<TKey, TValue>(this TValue[] values, Func<TValue, TKey> key)
        where TKey : notnull =>
        values.RequireAscending(key).ToImmutableSortedDictionary(key, static value => value);

    /// <summary>Checks that the items are in strictly ascending key order, and returns them.</summary>
    /// <exception cref="BcsException">The keys are out of order or contain a duplicate.</exception>
    public static T[] RequireAscending<T, TKey>(this T[] items, Func<T, TKey> key)
    {
        for (int i = 1; i < items.Length; i++)
        {
            if (Comparer<TKey>.Default.Compare(key(items[i]), key(items[i - 1])) <= 0)
                throw new BcsException($"Key {key(items[i])} comes after {key(items[i - 1])}.");
        }

        return items;
    }
}

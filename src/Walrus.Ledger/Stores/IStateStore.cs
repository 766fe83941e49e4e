namespace Walrus.Ledger.Stores;

/// <summary>A thread-safe reader of keys in bytewise order. A failed read throws, and is never reported as a missing key.</summary>
internal interface IStateReader
{
    /// <summary>Returns the value of a key, which may be empty. Returns null if the key does not exist.</summary>
    byte[]? Find(ReadOnlySpan<byte> key);

    /// <summary>Streams the entries from <paramref name="first"/> (inclusive) to <paramref name="end"/> (exclusive).</summary>
    /// <remarks>Callers often stop early, and may write to other ranges meanwhile.</remarks>
    IEnumerable<StateEntry> Scan(byte[] first, byte[] end, bool descending);
}

/// <summary>A point-in-time view of a store.</summary>
internal interface IStateView : IStateReader, IDisposable;

/// <summary>
/// A key-value store in which a ledger keeps its state, instead of keeping it in memory. The ledger does not use keys that start with 0xFF.
/// </summary>
internal interface IStateStore : IStateReader
{
    /// <summary>Applies the changes atomically and in order. If a crash loses a batch, it must also lose all later batches.</summary>
    void Write(IReadOnlyList<StateChange> batch);

    IStateView OpenView();
}

internal readonly record struct StateEntry(byte[] Key, byte[] Value);

/// <summary>Sets a key, deletes it, or deletes a range of keys.</summary>
/// <param name="Key">The key, or the first key of the range.</param>
/// <param name="Value">The new value; null to delete.</param>
/// <param name="End">The exclusive end of the range, or null for a single key.</param>
internal readonly record struct StateChange(byte[] Key, byte[]? Value, byte[]? End = null);

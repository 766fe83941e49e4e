namespace Walrus.Ledger.Stores;

/// <summary>Reads keys that are ordered bytewise. Thread-safe. A read that fails throws: it never looks like a missing key.</summary>
internal interface IStateReader
{
    /// <summary>The value, which may be empty; null if the key does not exist.</summary>
    byte[]? Find(ReadOnlySpan<byte> key);

    /// <summary>Streams the entries from <paramref name="first"/> up to, but without, <paramref name="end"/>.</summary>
    /// <remarks>Callers often stop early, and may write to other ranges meanwhile.</remarks>
    IEnumerable<StateEntry> Scan(byte[] first, byte[] end, bool descending);
}

/// <summary>A store as it was at one moment.</summary>
internal interface IStateView : IStateReader, IDisposable;

/// <summary>Where a ledger keeps its state instead of in memory. The ledger uses no key that starts with 0xFF.</summary>
internal interface IStateStore : IStateReader
{
    /// <summary>Applies the changes in order, all or none. A crash may lose a batch only along with all later ones.</summary>
    void Write(IReadOnlyList<StateChange> batch);

    IStateView OpenView();
}

internal readonly record struct StateEntry(byte[] Key, byte[] Value);

/// <summary>Sets a key, deletes it, or deletes a range of keys.</summary>
/// <param name="Key">The key, or the first of the range.</param>
/// <param name="Value">The new value; null to delete.</param>
/// <param name="End">The key before which the range ends; null for a single key.</param>
internal readonly record struct StateChange(byte[] Key, byte[]? Value, byte[]? End = null);

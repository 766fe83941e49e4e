namespace Walrus.Ledger.Stores;

/// <summary>How a ledger uses its store.</summary>
internal sealed record StoreOptions(IStateStore Store)
{
    /// <summary>Roughly the most memory that decoded values take.</summary>
    public long CacheBytes { get; init; } = 32 << 20;

    /// <summary>Called often during a restore, with the entries read and written so far. It may throw to cancel.</summary>
    public Action<long>? Progress { get; init; }

    /// <summary>Called whenever the store fails, on the thread that is about to throw.</summary>
    public Action<StateStoreException>? Failed { get; init; }
}

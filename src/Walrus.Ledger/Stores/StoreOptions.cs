namespace Walrus.Ledger.Stores;

/// <summary>How a ledger uses its store.</summary>
internal sealed record StoreOptions(IStateStore Store)
{
    /// <summary>Roughly the most memory that decoded values take.</summary>
    public long CacheBytes { get; init; } = 16 << 20;

    /// <summary>Called whenever the store fails, on the thread that is about to throw.</summary>
    public Action<StateStoreException>? Failed { get; init; }
}

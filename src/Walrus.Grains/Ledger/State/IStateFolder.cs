using Walrus.Ledger.Stores;

namespace Walrus.Grains.Ledger;

/// <summary>The place on disk where a process keeps its ledger's state. Failures are <see cref="StateStoreException"/>s.</summary>
internal interface IStateFolder
{
    /// <summary>The open store. <see cref="Clear"/> replaces it.</summary>
    StoreOptions Options { get; }

    /// <summary>A sentence that says why the store of an earlier run is gone; null if none was lost.</summary>
    string? Loss { get; }

    /// <summary>Whether to flush before the next block. The store would otherwise choose its own moment.</summary>
    bool NeedsFlush { get; }

    /// <summary>Makes the present state the one that the next start finds.</summary>
    void Flush(bool wait);

    /// <summary>Replaces the store with an empty one.</summary>
    void Clear();

    /// <summary>Records the failure that stops the replica. If it is damage, the next start discards the store.</summary>
    void Fail(StateStoreException failure);

    /// <summary>Lends a second, empty store to one caller at a time.</summary>
    Task<T> WithScratchAsync<T>(Func<StoreOptions, Task<T>> use);
}

using Walrus.Core.Buffers;

namespace Walrus.Ledger.Stores;

/// <summary>Options for a ledger's store.</summary>
internal sealed record StoreOptions(IStateStore Store)
{
    /// <summary>The approximate memory limit for decoded values.</summary>
    public long CacheBytes { get; init; } = MemoryPlan.Current.Cache(32 << 20);

    /// <summary>Called frequently during a restore, with the number of entries read and written so far. It may throw to cancel.</summary>
    public Action<long>? Progress { get; init; }

    /// <summary>Called whenever the store fails, on the thread that is about to throw.</summary>
    public Action<StateStoreException>? Failed { get; init; }
}

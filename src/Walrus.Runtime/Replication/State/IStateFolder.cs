using Walrus.Ledger.Stores;

namespace Walrus.Runtime.Replication.State;

/// <summary>The folder where a process stores its ledger's state. Failures are thrown as <see cref="StateStoreException"/>.</summary>
internal interface IStateFolder
{
    /// <summary>The open store. <see cref="Clear"/> replaces it.</summary>
    StoreOptions Options { get; }

    /// <summary>A message that explains why the store from an earlier run was lost, or null if none was lost.</summary>
    string? Loss { get; }

    /// <summary>Whether to flush before the next block. Otherwise, the store would flush on its own at an arbitrary point.</summary>
    bool NeedsFlush { get; }

    /// <summary>Persists the current state, so that the next startup resumes from it.</summary>
    void Flush(bool wait);

    /// <summary>Replaces the store with an empty one.</summary>
    void Clear();

    /// <summary>Records the failure that stops the replica. If the store is damaged, the next startup discards it.</summary>
    void Fail(StateStoreException failure);

    /// <summary>Runs a callback with a temporary, empty store. Callers take turns.</summary>
    Task<T> WithScratchAsync<T>(Func<StoreOptions, Task<T>> use);
}

using System.Runtime.ExceptionServices;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.State;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.Replica;

/// <content>Loading and saving the state, and stopping when it fails.</content>
internal sealed partial class LedgerReplica
{
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isFromStore;

    /// <summary>Whether this process's orderer executes each of its blocks once more, from its bytes.</summary>
    internal bool ReplaysOwnBlocks { get; set; }

    /// <summary>The folder that holds the state, or null if the state is in memory.</summary>
    internal IStateFolder? StateFolder => _follower.Store?.Folder;

    /// <summary>The snapshots that this process offers to new operators; null if it offers none.</summary>
    internal ILedgerSnapshots? OfferedSnapshots => _keeper?.Epochs?.Stores.States;

    /// <summary>Keeps the state on disk. Call this before starting the replica.</summary>
    internal void UseStore(IStateFolder folder)
    {
        if (_keeper is null)
            throw new InvalidOperationException("A ledger on disk needs snapshots to be rebuilt from.");
        _follower.Store = new StoredState(folder, _journal, _founding, _clock!, Headers, _events, failure =>
        {
            // Before the follower has started, the loader handles failures.
            if (_follower.HasStarted)
                Fail(failure);
        });
    }

    /// <summary>
    /// Stops the replica with a failure, which also stops the host. Any thread may call this, with or without holding the locks.
    /// </summary>
    internal void Fail(Exception failure)
    {
        if (Interlocked.CompareExchange(ref _failure, failure, null) is not null)
            return;
        if (failure is StateStoreException ofStore)
            StateFolder?.Fail(ofStore);
        else if (failure is LedgerDivergedException && _isFromStore)
            StateFolder?.Fail(StateStoreException.Unusable("the next block does not follow from it", failure));
        _failed.SetResult();
        Announce();
    }

    internal void ThrowIfFailed()
    {
        if (_failure is { } failure)
            ExceptionDispatchInfo.Throw(failure);
    }

    private async Task LoadAsync(StateLoader loader, CancellationToken cancellationToken)
    {
        StoredState? store = _follower.Store;
        if (await Task.Run(() => loader.FindAsync(store, OfferedSnapshots, cancellationToken), cancellationToken) is not { } restored)
            return;
        lock (_state)
            _follower.Start(restored);
        _isFromStore = restored.IsFromStore;
        _keeper?.StartAt(Position);
        Announce();
        await KeepAsync(blockBytes: 0);
        if (store is not null && !restored.IsFromStore)
            await store.AfterSnapshotAsync(restored.Header);
    }

    private async Task SaveAsync(SnapshotScheduler snapshots)
    {
        if (_follower.Store is { } store)
            await store.SaveAsync(wait: true);
        else
            await snapshots.CloseAsync(_follower);
    }
}

using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Node.Expiry;
using Walrus.Node.Pending;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Services;

/// <summary>Checks on the ledger whether a node may store or serve a blob.</summary>
internal sealed class BlobRegistrations(LocalNode node, LedgerReplica replica, PendingUploads pending, TimeProvider time)
{
    /// <exception cref="StorageNodeRefusalException">NotRegistered, InvalidBlob.</exception>
    public async ValueTask RequireRegisteredAsync(BlobId blob, CancellationToken cancellationToken)
    {
        if (await IsRegisteredAsync(blob, cancellationToken))
            return;
        throw replica.Read(machine => machine.FindBlob(blob)?.Invalid is not null)
            ? new StorageNodeRefusalException(StorageNodeReason.InvalidBlob, $"blob {blob} was found to be inconsistent")
            : new StorageNodeRefusalException(StorageNodeReason.NotRegistered, $"blob {blob} is not registered");
    }

    /// <summary>Returns whether the blob may be served to readers.</summary>
    /// <exception cref="StorageNodeRefusalException">The blob was denied network-wide (ForbiddenBlob).</exception>
    public async ValueTask<bool> IsServedAsync(BlobId blob, CancellationToken cancellationToken)
    {
        if (IsOwed(blob) || await IsRegisteredAsync(blob, replica.RequireCaughtUpAsync, cancellationToken)
            || replica.Read(machine => machine.IsShown(blob)))
            return true;
        return replica.Read(machine => machine.FindBlob(blob)?.Denied is null)
            ? false
            : throw new StorageNodeRefusalException(StorageNodeReason.ForbiddenBlob, $"blob {blob} is blocked");
    }

    private bool IsOwed(BlobId blob) => replica.Retention is not null && !replica.Read(machine => machine.IsRegistered(blob))
        && node.IsOwed(replica, blob) && node.Store.ContainsMetadata(blob);

    /// <summary>
    /// Returns whether the blob is registered and may be written. This does not query other nodes, because uploads often arrive before
    /// their registration.
    /// </summary>
    public ValueTask<bool> IsRegisteredAsync(BlobId blob, CancellationToken cancellationToken) =>
        IsRegisteredAsync(blob, replica.RequireKnownBlocksAsync, cancellationToken);

    /// <summary>Catches up with the ledger. Call this before sending a negative response that is based on the ledger.</summary>
    /// <exception cref="StorageNodeRefusalException">Unavailable: the replica has not caught up yet.</exception>
    public static ValueTask CatchUpAsync(LedgerReplica replica, CancellationToken cancellationToken) =>
        RefuseIfBehindAsync(replica.RequireCaughtUpAsync(cancellationToken));

    /// <summary>Refreshes the replica. Call this before reporting on a blob that the ledger contains.</summary>
    /// <exception cref="StorageNodeRefusalException">The replica is known to be missing blocks (Unavailable).</exception>
    public ValueTask RefreshAsync(CancellationToken cancellationToken) => RefuseIfBehindAsync(
        replica.MayBeOutdated ? replica.RequireRecentAsync(cancellationToken) : replica.RequireKnownBlocksAsync(cancellationToken));

    /// <summary>Completes when the blob is registered or the time is up.</summary>
    public async Task WaitForRegistrationAsync(BlobId blob, TimeSpan wait, CancellationToken cancellationToken)
    {
        using CancellationTokenSource deadline = new(wait, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            for (Task moved = replica.NextMove(); !replica.Read(machine => machine.IsRegistered(blob)); moved = replica.NextMove())
                await moved.WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The wait timed out, so the caller continues with the current state.
            return;
        }
    }

    private static async ValueTask RefuseIfBehindAsync(Task catchingUp)
    {
        try
        {
            await catchingUp;
        }
        catch (LedgerBehindException exception)
        {
            throw new StorageNodeRefusalException(StorageNodeReason.Unavailable, exception.Message);
        }
    }

    /// <summary>Checks the registration. The replica catches up once before this returns false (interfaces 7.3).</summary>
    private async ValueTask<bool> IsRegisteredAsync(BlobId blob, Func<CancellationToken, Task> catchUp, CancellationToken cancellationToken)
    {
        if (!replica.Read(machine => machine.IsRegistered(blob)))
        {
            await RefuseIfBehindAsync(catchUp(cancellationToken));
            if (!replica.Read(machine => machine.IsRegistered(blob)))
                return false;
        }

        // Buffered uploads must be stored before a client is told what the store holds.
        await pending.StoreAsync(blob);
        return true;
    }
}

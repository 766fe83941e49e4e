using Walrus.Core.Identifiers;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Expiry;

/// <summary>
/// Handles blobs that end or are declared invalid during a write. Every write checks the ledger again when it completes. If the blob has
/// ended, it is deleted. Otherwise its end epoch is recorded, so that the blob is reviewed for deletion in that epoch.
/// </summary>
internal static class LateWrites
{
    /// <summary>Deletes the blob's data if the blob has no live object left. Returns true in that case.</summary>
    public static async ValueTask<bool> DropIfEndedAsync(this LocalNode node, LedgerReplica replica, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(replica);
        if (replica.Read(machine => machine.FindEnd(blob)) is { } end)
        {
            node.Ended.TryRemove(blob, out _);
            if (node.Store.FindEnd(blob) != end)
                await node.Store.SetEndAsync(blob, end);
            return false;
        }

        await node.DropAsync(replica, blob);
        await node.Store.FlushAsync();
        return true;
    }

    /// <summary>
    /// Completes a write that preceded its blob's registration. The recorded end epoch has the blob reviewed, and deleted if no transaction
    /// has come by then.
    /// </summary>
    public static async ValueTask KeepUnregisteredAsync(this LocalNode node, LedgerReplica replica, BlobId blob)
    {
        if (node.Store.FindEnd(blob) is null)
            await node.Store.SetEndAsync(blob, replica.Read(static machine => machine.Epoch).Plus(BlobReview.EpochsUnknown));
    }
}

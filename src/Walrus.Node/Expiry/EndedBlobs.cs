using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Expiry;

/// <summary>
/// Handles all of a node's blob deletions. A blob that cannot be deleted yet waits in a queue in memory. After a restart, the node rebuilds
/// the queue from its store's index.
/// </summary>
internal static class EndedBlobs
{
    /// <summary>Deletes a blob that is no longer live, or queues it for later deletion. The caller must flush the store.</summary>
    public static async ValueTask DropAsync(this LocalNode node, LedgerReplica replica, BlobId blob)
    {
        if (replica.Retention is null && node.ErasureGate is null && !replica.Read(machine => machine.IsShown(blob)))
        {
            await node.DeleteUnlessLiveAsync(replica, blob);
            return;
        }

        (ulong height, Epoch now, bool isBanned) = replica.Read(machine => (machine.Head.Height, machine.Epoch, IsBanned(machine, blob)));
        node.Ended.TryAdd(blob, (height, isBanned ? default : now));
        if (node.Store.FindEnd(blob) > now)
            await node.Store.SetEndAsync(blob, now);
    }

    /// <summary>Lists the blobs whose deferred deletion is due.</summary>
    public static IEnumerable<BlobId> ListDue(this LocalNode node, LedgerReplica replica) =>
        from waiting in node.Ended
        // Keep the blob for a retention period if other operators produce the ledger's blocks, in case they removed it dishonestly.
        where replica.Retention?.Allows(waiting.Value.Height, waiting.Value.Epoch) ?? true
        // Keep a blob that would be needed if the ledger were restored from a recovery copy.
        where node.ErasureGate?.AllowsBlock(waiting.Value.Height) ?? true
        // Keep a blob that a storage challenge may need.
        where !replica.Read(machine => machine.IsShown(waiting.Key))
        select waiting.Key;

    /// <summary>Checks the ledger one last time, and deletes the blob unless it is live.</summary>
    public static async ValueTask DeleteUnlessLiveAsync(this LocalNode node, LedgerReplica replica, BlobId blob)
    {
        node.Deletions.Add(blob);
        try
        {
            if (replica.Read(machine => machine.FindEnd(blob) is null))
                await node.Store.DeleteBlobAsync(blob);
        }
        finally
        {
            node.Deletions.Remove(blob);
        }
    }

    /// <summary>Returns whether the node must keep serving an expired blob because the ledger ended its epoch too early.</summary>
    public static bool IsOwed(this LocalNode node, LedgerReplica replica, BlobId blob) =>
        replica.Retention is { } retention && replica.Read(machine => !IsBanned(machine, blob)
            && retention.IsEarly(node.Ended.TryGetValue(blob, out var ended) ? ended.Epoch : machine.Epoch));

    /// <summary>
    /// Returns whether the blob is invalid or denied. Such a blob is deleted regardless of the time, because the committee signed that
    /// decision.
    /// </summary>
    public static bool IsBanned(LedgerMachine machine, BlobId blob) => machine.FindBlob(blob)?.IsClosed == true;
}

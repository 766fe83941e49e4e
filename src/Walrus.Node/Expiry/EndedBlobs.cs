using Walrus.Core.Identifiers;
using Walrus.Grains.Challenges;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Ledger;

namespace Walrus.Node.Expiry;

/// <summary>
/// The one place where a node deletes a blob. A blob waits while a storage challenge may still ask for it, and, if others order the
/// ledger, until <see cref="LedgerRetention"/> allows it. The waiting list is in memory: after a start, the index nominates them again.
/// </summary>
internal static class EndedBlobs
{
    /// <summary>Deletes a blob that has ended, now or later. The caller flushes the store.</summary>
    public static async ValueTask DropAsync(this LocalNode node, LedgerReplica replica, BlobId blob)
    {
        if (replica.Retention is null && !replica.Read(machine => machine.IsShown(blob)))
        {
            await node.DeleteUnlessLiveAsync(replica, blob);
            return;
        }

        (ulong height, Epoch now, bool isBanned) = replica.Read(machine => (machine.Head.Height, machine.Epoch, IsBanned(machine, blob)));
        node.Ended.TryAdd(blob, (height, isBanned ? default : now));
        if (node.Store.FindEnd(blob) > now)
            await node.Store.SetEndAsync(blob, now);
    }

    /// <summary>The blobs that have waited long enough.</summary>
    public static IEnumerable<BlobId> ListDue(this LocalNode node, LedgerReplica replica) =>
        from waiting in node.Ended
        where replica.Retention?.Allows(waiting.Value.Height, waiting.Value.Epoch) ?? true
        where !replica.Read(machine => machine.IsShown(waiting.Key))
        select waiting.Key;

    /// <summary>Asks the ledger a last time, and deletes the blob.</summary>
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

    /// <summary>Whether a blob that the ledger no longer has is still served, because its epoch ended early.</summary>
    public static bool IsOwed(this LocalNode node, LedgerReplica replica, BlobId blob) =>
        replica.Retention is { } retention && replica.Read(machine => !IsBanned(machine, blob)
            && retention.IsEarly(node.Ended.TryGetValue(blob, out var ended) ? ended.Epoch : machine.Epoch));

    /// <summary>Invalid and denied blobs go whatever the time: that takes the signatures of the committee.</summary>
    public static bool IsBanned(LedgerMachine machine, BlobId blob) => machine.FindBlob(blob)?.IsClosed == true;
}

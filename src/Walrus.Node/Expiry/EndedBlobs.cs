using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Ledger;

namespace Walrus.Node.Expiry;

/// <summary>
/// The one place where a node deletes a blob. If others order the ledger, the blob waits until <see cref="LedgerRetention"/> allows it.
/// The list of those that wait is in memory: after a start, the first sweep finds them again.
/// </summary>
internal static class EndedBlobs
{
    /// <summary>Deletes a blob that has ended, now or later. The caller flushes the store.</summary>
    public static async ValueTask DropAsync(this LocalNode node, LedgerReplica replica, BlobId blob)
    {
        if (replica.Retention is null)
            await node.Store.DeleteBlobAsync(blob);
        else
            node.Ended.TryAdd(blob, replica.Read(machine => (machine.Head.Height, IsBanned(machine, blob) ? default : machine.Epoch)));
    }

    /// <summary>Deletes the blobs that have waited long enough.</summary>
    public static async Task DropDueAsync(this LocalNode node, LedgerReplica replica, LedgerRetention retention)
    {
        bool hasDropped = false;
        foreach ((BlobId blob, (ulong height, Epoch epoch)) in node.Ended)
        {
            if (!retention.Allows(height, epoch))
                continue;
            if (replica.Read(machine => machine.FindEnd(blob) is null))
                await node.Store.DeleteBlobAsync(blob);
            hasDropped |= node.Ended.TryRemove(blob, out _);
        }

        if (hasDropped)
            await node.Store.FlushAsync();
    }

    /// <summary>Whether a blob that the ledger no longer has is still served, because its epoch ended early.</summary>
    public static bool IsOwed(this LocalNode node, LedgerReplica replica, BlobId blob) =>
        replica.Retention is { } retention && replica.Read(machine => !IsBanned(machine, blob)
            && retention.IsEarly(node.Ended.TryGetValue(blob, out var ended) ? ended.Epoch : machine.Epoch));

    /// <summary>Invalid and denied blobs go whatever the time: that takes the signatures of the committee.</summary>
    private static bool IsBanned(LedgerMachine machine, BlobId blob) => machine.FindBlob(blob)?.IsClosed == true;
}

using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Node.Expiry;

namespace Walrus.Grains.Nodes;

/// <summary>
/// A blob may end, or be declared invalid, while the node writes something of it. So every write looks at the ledger once more when it is
/// done: it drops what has ended, and notes the end of what has not, so that the index nominates it then.
/// </summary>
public static class LateWrites
{
    /// <summary>Deletes what was written of the blob if no live object of it is left. Returns whether that was so.</summary>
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
}

using Walrus.Core.Identifiers;
using Walrus.Grains.Challenges;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Ledger.Events;

namespace Walrus.Node.Expiry;

/// <summary>
/// Drops what the node holds of blobs that their owners delete, that the ledger declares invalid (control plane 6.3), or that are denied
/// network-wide (1.10). The sweep finds what happened before the first look.
/// </summary>
internal sealed class ClosedBlobs(LocalNode node, LedgerReplica replica)
{
    private const int PageSize = 256;

    // Others may have the node prove what it answered about them.
    private readonly HashSet<BlobId> _shown = [];
    private ulong? _cursor;

    /// <summary>
    /// Deals with the events since the last look. Returns the blobs that were dropped, or null when events were missed: then the whole
    /// store has to be swept.
    /// </summary>
    public async Task<IReadOnlyList<BlobId>?> FollowAsync()
    {
        (ulong first, ulong next) = replica.Read(static machine => (machine.FirstRetainedEvent, machine.NextEventPosition));
        ulong cursor = _cursor ?? next;
        _cursor = next;
        if (cursor < first)
            return null;
        HashSet<BlobId> closed = [.. _shown];
        while (cursor < next && replica.Read(machine => machine.Events(cursor, PageSize)) is { Count: > 0 } page)
        {
            closed.UnionWith(page.Select(static entry => ClosedBy(entry.Body)).OfType<BlobId>());
            cursor = page[^1].Position + 1;
        }

        _cursor = Math.Max(cursor, next);
        // Others may still pay for the blob, or have registered it again; and a network may know an event without its consequence.
        closed.RemoveWhere(blob => replica.Read(machine => machine.FindEnd(blob) is not null));
        _shown.Clear();
        _shown.UnionWith(closed.Where(blob => replica.Read(machine => machine.IsShown(blob))));
        closed.ExceptWith(_shown);
        await DropAsync(closed);
        return [.. closed];
    }

    private static BlobId? ClosedBy(EventBody body) => body switch
    {
        BlobDeleted deleted => deleted.BlobId,
        PooledBlobDeleted deleted => deleted.BlobId,
        InvalidBlobID invalid => invalid.BlobId,
        DenyListBlobDeleted denied => denied.BlobId,
        _ => null,
    };

    private async Task DropAsync(HashSet<BlobId> closed)
    {
        // Should the process end before these may go, the next one's sweep knows that they have ended.
        Epoch now = replica.Read(static machine => machine.Epoch);
        foreach (BlobId blob in _shown.Where(blob => node.Store.FindEnd(blob) > now))
            await node.Store.SetEndAsync(blob, now);
        foreach (BlobId blob in closed)
            await node.DropAsync(replica, blob);
        if (closed.Count > 0)
            await node.Store.FlushAsync();
    }
}

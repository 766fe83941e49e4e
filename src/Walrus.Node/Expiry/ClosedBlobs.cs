using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Expiry;

/// <summary>
/// Selects blobs for deletion when their owners delete them, the ledger declares them invalid (control plane 6.3), or they are denied
/// network-wide (1.10). They are only candidates, because others may still pay for the same blob or may have registered it again.
/// </summary>
internal sealed class ClosedBlobs(LocalNode node, LedgerReplica replica, LedgerHistory history, BlobReview review, StoreAudit audit)
{
    private const int EventsPerPage = 2048;

    /// <summary>The position of the next event.</summary>
    public ulong Cursor { get; set; }

    /// <summary>Processes one page of events, and returns whether there are more.</summary>
    public async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        (ulong retained, ulong head) = replica.Read(static machine => (machine.FirstRetainedEvent, machine.NextEventPosition));
        if (Cursor >= head)
            return false;
        try
        {
            (HashSet<BlobId> closed, ulong next) = Collect(await history.ReadAsync(Cursor, EventsPerPage, cancellationToken));
            await review.ReviewAsync(node.Store, closed, wereClosed: true, cancellationToken);
            Cursor = next;
        }
        catch (Exception ex) when (ex is EventsNotKeptException or EventsUnreadableException)
        {
            audit.Request();
            Cursor = Math.Max(Cursor, retained);
        }

        return Cursor < head;
    }

    private (HashSet<BlobId> Closed, ulong Next) Collect(IReadOnlyList<LedgerEvent> events)
    {
        HashSet<BlobId> closed = [];
        ulong next = Cursor;
        foreach (LedgerEvent entry in events.TakeWhile(_ => closed.Count < BlobReview.PageSize))
        {
            if (ClosedBy(entry.Body) is { } blob)
                closed.Add(blob);
            next = entry.Position + 1;
        }

        return (closed, next);
    }

    private static BlobId? ClosedBy(EventBody body) => body switch
    {
        BlobDeleted deleted => deleted.BlobId,
        PooledBlobDeleted deleted => deleted.BlobId,
        InvalidBlobID invalid => invalid.BlobId,
        DenyListBlobDeleted denied => denied.BlobId,
        _ => null,
    };
}

using Walrus.Core.Identifiers;
using Walrus.Node.Healing;
using Walrus.Node.Shards;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Expiry;

/// <summary>The position of one of the audit's two passes.</summary>
/// <param name="Due">The epoch in which its next pass begins.</param>
/// <param name="After">The last blob that the running pass has checked; null between passes.</param>
internal sealed record AuditCursor(Epoch Due, BlobId? After = null);

/// <summary>
/// Compares a node's store with the ledger, one page at a time, to find unneeded and missing blobs that the index and the events did not
/// reveal. Both passes run in blob id order, which is the order of both the store and the ledger.
/// </summary>
internal sealed class StoreAudit(LocalNode node, LedgerReplica replica, NodeHealer healer, BlobReview review)
{
    public const uint EpochsBetweenPasses = 30;

    private const int PageSize = 256;

    /// <summary>The pass over the blobs in the store.</summary>
    public AuditCursor Held { get; set; } = new(Due: default);

    /// <summary>The pass over the certified blobs on the ledger.</summary>
    public AuditCursor Owed { get; set; } = new(Due: default);

    public bool IsRunning => (Held.After ?? Owed.After) is not null;

    /// <summary>Requests a check of the store's blobs, which starts now or after the running pass.</summary>
    public void Request() => Held = Held with { Due = default };

    /// <summary>Checks one page, if a pass is running or due.</summary>
    public async Task StepAsync(CancellationToken cancellationToken)
    {
        Epoch now = replica.Read(static machine => machine.Epoch);
        if (HasWork(Held))
            await CheckHeldAsync(now, cancellationToken);
        else if (HasWork(Owed) && healer.Repair.IsComplete)
            CheckOwed(now);

        bool HasWork(AuditCursor cursor) => cursor.After is not null || cursor.Due <= now;
    }

    private async Task CheckHeldAsync(Epoch now, CancellationToken cancellationToken)
    {
        IReadOnlyList<BlobId> page = node.Store.ListBlobs(Held.After, PageSize);
        foreach (BlobId[] blobs in page.Chunk(BlobReview.PageSize))
            await review.ReviewAsync(node.Store, blobs, wereClosed: false, cancellationToken);
        bool isLast = page.Count == 0 || node.Store.ListBlobs(page[^1], limit: 1).Count == 0;

        // A store that fits on one page is cheap enough to check in every epoch.
        Held = isLast && Held.After is null ? new AuditCursor(now.Plus(1)) : Advance(Held, now, isLast ? null : page[^1]);
        if (isLast)
            review.ReportUnknown();
    }

    private void CheckOwed(Epoch now)
    {
        IReadOnlyList<BlobId> page = replica.Read(machine => machine.CertifiedBlobs(Owed.After, PageSize));
        foreach (BlobId blob in page.Where(blob => !node.Store.HoldsAll(replica, blob, healer.Repair.Cursor.Shards)))
            healer.AddByAge(blob);
        Owed = Advance(Owed, now, page.Count < PageSize ? null : page[^1]);
    }

    /// <summary>
    /// Advances a cursor. The next pass is scheduled when a pass begins, so that an audit requested during the pass is not lost.
    /// </summary>
    private static AuditCursor Advance(AuditCursor cursor, Epoch now, BlobId? after) =>
        new(cursor.After is null ? now.Plus(EpochsBetweenPasses) : cursor.Due, after);
}

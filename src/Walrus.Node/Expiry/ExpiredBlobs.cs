using Walrus.Core.Identifiers;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Expiry;

/// <summary>
/// Selects for review the blobs whose recorded end epoch has been reached, once per epoch for each disk. It needs no saved cursor, because
/// a reviewed blob is either deleted or given a later end epoch.
/// </summary>
internal sealed class ExpiredBlobs(LocalNode node, LedgerReplica replica, BlobReview review)
{
    private readonly Dictionary<Guid, RecordedEnd?> _cursors = [];
    private readonly HashSet<Guid> _finished = [];
    private Epoch _epoch;

    /// <summary>Restarts the scan at the earliest end epoch.</summary>
    public void Restart()
    {
        _cursors.Clear();
        _finished.Clear();
    }

    /// <summary>Processes one page from each disk, and returns whether there are more.</summary>
    public async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        Epoch now = replica.Read(static machine => machine.Epoch);
        if (now != _epoch)
            Restart();
        _epoch = now;

        bool hasMore = false;
        foreach (ISliverStore part in node.Store.ListParts().Where(part => !_finished.Contains(part.StoreId)))
            hasMore |= await StepAsync(part, cancellationToken);
        return hasMore;
    }

    private async Task<bool> StepAsync(ISliverStore part, CancellationToken cancellationToken)
    {
        Guid id = part.StoreId;
        IReadOnlyList<RecordedEnd> page = part.FindEnded(_epoch, _cursors.GetValueOrDefault(id), BlobReview.PageSize);
        await review.ReviewAsync(part, page.Select(static noted => noted.Blob), wereClosed: false, cancellationToken);
        bool hasMore = page.Count == BlobReview.PageSize;
        if (hasMore)
            _cursors[id] = page[^1];
        else
            _finished.Add(id);
        return hasMore;
    }
}

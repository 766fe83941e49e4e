using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;

namespace Walrus.Node.Expiry;

/// <summary>
/// Deletes the data of blobs that have ended, once per epoch (control plane 5.6, second phase). Ended is what the ledger once had and has
/// no more. What it does not know may be known to a ledger that comes back, and is kept for two epochs.
/// </summary>
internal sealed class StoreSweeper(LocalNode node, LedgerReplica replica)
{
    private const int PageSize = 256;
    private const uint EpochsUnknown = 2;

    /// <summary>Walks the whole store.</summary>
    /// <param name="restored">Whether the ledger was restored since the last sweep: then no end that the store noted counts.</param>
    /// <returns>How many blobs were kept although the ledger does not know them.</returns>
    public async Task<int> SweepAsync(bool restored)
    {
        int unknown = 0;
        BlobId? after = null;
        while (node.Store.ListBlobs(after, PageSize) is { Count: > 0 } page)
        {
            foreach ((BlobId blob, Verdict verdict) in Judge(page, restored))
            {
                if (verdict.IsUnknown)
                    unknown++;
                else if (verdict.Ends is not null)
                    node.Ended.TryRemove(blob, out _);
                if (verdict.Ends is not { } end)
                    await node.DropAsync(replica, blob);
                else if (node.Store.FindEnd(blob) != end)
                    await node.Store.SetEndAsync(blob, end);
            }

            after = page[^1];
        }

        await node.Store.FlushAsync();
        return unknown;
    }

    private List<(BlobId Blob, Verdict Verdict)> Judge(IReadOnlyList<BlobId> blobs, bool restored) =>
        replica.Read(machine => blobs.Select(blob =>
        {
            if (machine.FindEnd(blob) is { } end)
                return (blob, new Verdict(end, IsUnknown: false));
            return (
                blob,
                machine.FindBlob(blob)?.IsClosed == true ? default : JudgeForgotten(node.Store.FindEnd(blob), machine.Epoch, restored));
        }).ToList());

    /// <summary>
    /// The end that the store noted is the ledger's own word, or that of an earlier sweep that did not find the blob on it.
    /// </summary>
    private static Verdict JudgeForgotten(Epoch? noted, Epoch now, bool restored)
    {
        Epoch latest = now.Plus(EpochsUnknown);
        if (restored || noted is not { } end || end > latest)
            return new Verdict(latest, IsUnknown: true);
        return end <= now ? default : new Verdict(end, IsUnknown: true);
    }

    /// <summary>The sweep's decision about a blob.</summary>
    /// <param name="Ends">When it ends; null: it has ended.</param>
    /// <param name="IsUnknown">Whether the ledger does not know it.</param>
    private readonly record struct Verdict(Epoch? Ends, bool IsUnknown);
}

using Walrus.Client.Committees;
using Walrus.Client.Ledger;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;

namespace Walrus.Client.StorageNodes;

/// <summary>Checks whether the nodes still hold a certified blob. A restored ledger may list blobs that the nodes have deleted.</summary>
internal sealed class HolderProbe(StorageNodeClients clients)
{
    /// <summary>Returns true as soon as the nodes that confirm the blob have enough shards for a read.</summary>
    public Task<bool> IsReadableAsync(
        BlobId blob, EncodingType encoding, BlobPersistence persistence, CommitteeSnapshot committee, CancellationToken stop)
    {
        Holder[] holders = [.. committee.Members.Select(member => new Holder(clients.For(member), member.Weight))];
        return IsReadableAsync(blob, encoding, persistence, holders, stop);
    }

    /// <summary>Checks whether a full blob is readable, using the committee that the ledger API returned.</summary>
    public Task<bool> IsReadableAsync(BlobId blob, BlobPersistence persistence, LedgerInfo network, CancellationToken stop)
    {
        Holder[] holders = [.. network.Members.Select(node => new Holder(clients.For(node.Url, node.NetworkKey), node.Shards.Length))];
        return IsReadableAsync(blob, EncodingType.RS2, persistence, holders, stop);
    }

    private static async Task<bool> IsReadableAsync(
        BlobId blob, EncodingType encoding, BlobPersistence persistence, Holder[] holders, CancellationToken cancellationToken)
    {
        int missing = new RedStuffParameters(holders.Sum(static holder => holder.Shards)).ShardsToRead(encoding);
        var responses = QuorumRequests.AskAsync(
            holders, (holder, stop) => CountHeldShardsAsync(holder, blob, persistence, stop), wave: null, cancellationToken);
        await foreach ((_, int held) in responses.ConfigureAwait(false))
        {
            missing -= held;
            if (missing <= 0)
                return true;
        }

        return false;
    }

    private static async Task<int> CountHeldShardsAsync(Holder holder, BlobId blob, BlobPersistence persistence, CancellationToken stop)
    {
        try
        {
            await holder.Client.GetConfirmationAsync(blob, persistence, wait: TimeSpan.Zero, stop).ConfigureAwait(false);
            return holder.Shards;
        }
        catch (Exception ex) when (ex is StorageNodeException or ProtocolException)
        {
            return 0;
        }
    }

    private readonly record struct Holder(StorageNodeClient Client, int Shards);
}

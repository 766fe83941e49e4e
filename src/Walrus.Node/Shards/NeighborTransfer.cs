using Microsoft.Extensions.Logging;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Shards;

/// <summary>
/// Copies a blob's slivers from the other nodes of this process, whatever the ledger says about them. A restored ledger does not know
/// where the shards have moved since its backup, and the slivers that have stayed may be too few for a decode.
/// </summary>
internal sealed partial class NeighborTransfer(LocalNodes nodes, ILogger<NeighborTransfer> logger)
{
    /// <summary>Lists the wanted slivers that other nodes have, each with one of those nodes.</summary>
    public ILookup<LocalNode, SliverKey> Find(LocalNode node, BlobId blob, SliverKey[] wanted) => nodes.All
        .Where(other => other != node && other is { Stopped: false, IsDiskHung: false, HasForeignSlivers: false })
        .SelectMany(other => other.Store.ListSlivers(blob).Intersect(wanted), static (other, key) => (Node: other, Key: key))
        .DistinctBy(static held => held.Key)
        .ToLookup(static held => held.Node, static held => held.Key);

    /// <summary>Stores those of a neighbor's slivers that are intact.</summary>
    public async Task CopyAsync(LocalNode node, VerifiedBlobMetadata metadata, IGrouping<LocalNode, SliverKey> held, BoundedWork work)
    {
        foreach (SliverKey[] keys in held.Chunk(RepairedSlivers.PairsPerBundle(metadata)))
        {
            using StoredSlivers? stored = await TryReadAsync(held.Key, keys);
            if (stored is null)
                return;
            using RepairedSlivers copies = new(metadata, keys.Select(static key => key.Shard).Distinct());
            SliverSlot[] slots = await work.RunAsync(
                () => ListValid(metadata, keys, stored).Select(copies.Add).ToArray(), CancellationToken.None);
            await copies.StoreAsync(node.Store, slots, CancellationToken.None);
        }
    }

    private static IEnumerable<Sliver> ListValid(VerifiedBlobMetadata metadata, SliverKey[] keys, StoredSlivers stored)
    {
        List<Sliver> slivers = [];
        for (int i = 0; i < keys.Length; i++)
        {
            if (stored.TryGet(i, out ReadOnlyMemory<byte> bcs))
                slivers.Add(Sliver.FromBytes(bcs, keys[i].Axis));
        }

        SliverFault[] faults = SliverVerifier.Check(slivers, metadata, new EncodingOptions { MaxDegreeOfParallelism = 1 });
        return slivers.Where((_, i) => faults[i] == SliverFault.None);
    }

    private async Task<StoredSlivers?> TryReadAsync(LocalNode neighbor, SliverKey[] keys)
    {
        try
        {
            return await neighbor.Store.ReadSliversAsync(keys);
        }
        catch (Exception ex) when (ex is StorageException or IOException)
        {
            LogUnreadable(logger, neighbor.Name, ex.Message);
            return null;
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Node {Node} has slivers that another node lacks, but cannot read them now: {Why}")]
    private static partial void LogUnreadable(ILogger logger, string node, string why);
}

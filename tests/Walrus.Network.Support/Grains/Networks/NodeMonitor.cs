using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;
using Walrus.Node.Healing;
using Walrus.Node.Shards;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Network.Support.Grains.Networks;

/// <summary>Helpers that inspect the stored data and the responses of individual nodes.</summary>
internal static class NodeMonitor
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>Stores blobs of these lengths, and waits until every member holds them.</summary>
    public static async Task<IReadOnlyList<StoredBlob>> StoreAsync(WalrusNetwork network, params int[] lengths)
    {
        IReadOnlyList<StoredBlob> stored = await StoreAtQuorumAsync(network, lengths);
        foreach (StoredBlob blob in stored)
            await EventuallyAllHoldAsync(network, blob.BlobId);
        return stored;
    }

    /// <summary>Stores blobs of these lengths. An upload needs only a quorum, so a slow or faulty member may not have them.</summary>
    public static async Task<IReadOnlyList<StoredBlob>> StoreAtQuorumAsync(WalrusNetwork network, params int[] lengths)
    {
        List<StoredBlob> stored = [];
        foreach (int length in lengths)
            stored.Add(await network.Client.StoreAsync(Content.Of(length, length), epochs: 5));
        return stored;
    }

    /// <summary>Describes the state of a blob on a node, and the size of the node's repair backlog.</summary>
    public static string Describe(WalrusTestNode node, BlobId blob)
    {
        int backlog = HealerOf(node).Backlog;
        return node.Services.GetRequiredService<LedgerReplica>().Read(machine =>
            $"Node {node.Index} at event {machine.NextEventPosition}: certified {machine.IsCertified(blob)}, "
            + $"{node.Store.ListSlivers(blob).Count} slivers, {backlog} to heal.");
    }

    /// <summary>Waits until the node has the blob's metadata and the slivers for all its shards.</summary>
    public static Task EventuallyHoldsAsync(WalrusNetwork network, int index, BlobId blob) => Until(
        $"node {index} holds what it owes of blob {blob}",
        () => network.Nodes[index].Store.HoldsAll(network.Ledger, blob, Member(network, index).Shards));

    /// <summary>Waits until every committee member has its slivers of the blob.</summary>
    public static async Task EventuallyAllHoldAsync(WalrusNetwork network, BlobId blob)
    {
        foreach (WalrusTestNode node in network.Nodes.Where(node => Committee(network).Members.Any(member => member.Name == node.Name)))
            await EventuallyHoldsAsync(network, node.Index, blob);
    }

    /// <summary>
    /// Waits until every member has entered the current epoch, received its shards and become active. Starting the network and advancing
    /// the clock wait only for a quorum.
    /// </summary>
    public static Task EventuallyAllAttestAsync(WalrusNetwork network) => Until(
        "every member has attested",
        () => network.Ledger.Read(static machine =>
            machine.CurrentCommittee.Members.All(member => machine.FindNode(member.Node)!.LastSyncDone >= machine.Epoch)));

    /// <summary>Asserts that the node serves valid metadata and valid slivers for all its shards.</summary>
    public static async Task AssertServesAsync(WalrusNetwork network, int index, BlobId blob)
    {
        StorageNodeClient node = Clients(network).For(Member(network, index).Url);
        using PooledBytes metadata = await node.GetMetadataAsync(blob, Test);
        VerifiedBlobMetadata verified = VerifiedBlobMetadata.Verify(
            blob, BcsFormat.FromBytes<BlobMetadataWithId>(metadata.Memory.Span).Metadata, Committee(network).Parameters);
        foreach (ShardIndex shard in Member(network, index).Shards)
        {
            foreach (Axis axis in verified.Axes)
            {
                using PooledBytes sliver = await GetAsync(network, new SliverKey(blob, shard, axis));
                SliverVerifier.Verify(Sliver.FromBytes(sliver.Memory, axis), verified);
            }
        }
    }

    /// <summary>Fetches a sliver from the node that is responsible for its shard.</summary>
    public static Task<PooledBytes> GetAsync(WalrusNetwork network, SliverKey key) => Clients(network)
        .For(Committee(network).HolderOf(key.Shard).Url)
        .GetSliverAsync(key.Blob, Committee(network).Parameters.PairOf(key.Shard, key.Blob), key.Axis, Test);

    /// <summary>Returns the nodes that held this node's shards in the previous epoch.</summary>
    public static IEnumerable<int> SourcesOf(WalrusNetwork network, int index) => Member(network, index).Shards
        .Select(shard => Committee(network).Previous!.HolderOf(shard).Name)
        .Select(name => network.Nodes.Single(node => node.Name == name).Index)
        .Distinct();

    public static NodeHealer HealerOf(WalrusTestNode node) =>
        node.Services.GetRequiredService<NodeHealers>().For(node.Services.GetRequiredService<LocalNodes>().Get(node.Name));

    public static CommitteeSnapshot Committee(WalrusNetwork network) =>
        network.Services(0).GetRequiredService<CommitteeDirectory>().Current;

    public static CommitteeMember Member(WalrusNetwork network, int index) =>
        Committee(network).Members.Single(member => member.Name == $"node-{index}");

    public static StorageNodeClient Client(WalrusNetwork network, int index) => Clients(network).For(Member(network, index).Url);

    private static StorageNodeClients Clients(WalrusNetwork network) => network.Services(0).GetRequiredService<StorageNodeClients>();
}

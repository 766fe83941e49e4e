using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Recovery;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing;
using Walrus.Node.Healing.Compact;
using Walrus.Node.Recovery;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>
/// Tests that the node that detects a dishonestly encoded blob proves the inconsistency, and all nodes delete the blob (control plane 6.3).
/// </summary>
public sealed class InconsistentBlobTests
{
    private const int Row = 2;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(40_000, EncodingType.RS2)]
    [InlineData(20, EncodingType.RS2)]
    [InlineData(40_000, EncodingType.Compact)]
    public async Task A_node_that_detects_an_inconsistent_blob_during_recovery_invalidates_it(int length, EncodingType encoding)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 2, Seed = 51 });
        DishonestWriter writer = new(network, Content.Of(length, length), Row, encoding);
        await writer.StoreAsync();
        BlobId blob = writer.Blob;
        Assert.True(network.Ledger.Read(machine => machine.IsCertified(blob)));
        CommitteeSnapshot committee = network.Services(0).GetRequiredService<CommitteeDirectory>().Current;
        ShardIndex shard = committee.Parameters.ShardOf(new SliverPairIndex(Row), blob);
        WalrusTestNode victim = network.Nodes.Single(node => $"node-{node.Index}" == committee.HolderOf(shard).Name);
        Assert.True(await victim.Store.DeleteSliverAsync(new SliverKey(blob, shard, Axis.Primary), Test));

        victim.Services.GetRequiredService<NodeHealers>()
            .For(victim.Services.GetRequiredService<LocalNodes>().Get($"node-{victim.Index}")).Add(blob);
        await Until(
            "the blob is invalid",
            () => network.Ledger.Read(machine => machine.FindBlob(blob)?.Invalid is not null),
            () => NodeMonitor.Describe(victim, blob));
        await Until(
            "every node dropped it",
            () => network.Nodes.All(node => !node.Store.ContainsMetadata(blob) && node.Store.ListSlivers(blob).Count == 0),
            () => string.Join(' ', network.Nodes.Select(node => NodeMonitor.Describe(node, blob))));

        Assert.False(network.Ledger.Read(machine => machine.IsCertified(blob)));
        // A process that signs for several nodes must not rely on a single decode.
        Assert.Equal(encoding == EncodingType.Compact, victim.Services.GetRequiredService<CompactRecovery>().Decodes >= 2);
        WalrusRequestException gone = await Assert.ThrowsAsync<WalrusRequestException>(() => network.Client.ReadAsync(blob));
        Assert.Equal(HttpStatusCode.NotFound, gone.Code);
        await AssertNeverAcceptedAgainAsync(network, committee, writer);
    }

    [Fact]
    public async Task An_inconsistency_proof_for_a_valid_or_unknown_blob_is_rejected()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 1, Seed = 52 });
        StoredBlob honest = await network.Client.StoreAsync(Content.Of(1, 5_000), epochs: 2);
        StorageNodeClient node = network.Services(0).GetRequiredService<StorageNodeClients>()
            .For(network.Services(0).GetRequiredService<CommitteeDirectory>().Current.Members[0].Url);
        StorageNodeRefusedException refused = await Assert.ThrowsAsync<StorageNodeRefusedException>(
            () => node.PostInconsistencyProofAsync(honest.BlobId, new InconsistencyProof(Axis.Primary, new SliverIndex(1), []), Test));
        Assert.Equal((400, StorageNodeReason.InvalidProof), (refused.HttpStatus, refused.Reason));
        refused = await Assert.ThrowsAsync<StorageNodeRefusedException>(
            () => node.PostInconsistencyProofAsync(
                new BlobId(new byte[32]), new InconsistencyProof(Axis.Primary, new SliverIndex(1), []), Test));
        Assert.Equal((400, StorageNodeReason.MetadataNotFound), (refused.HttpStatus, refused.Reason));
    }

    [Fact]
    public async Task A_node_checks_a_compact_blob_only_for_a_member_and_does_not_sign_unless_it_is_inconsistent()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10 });
        CompactBlob blob = await CompactBlob.StoreAsync(network.Gateway, 5_000), other = await CompactBlob.StoreAsync(network.Gateway, 9);
        CompactRecovery recovery = network.Services(0).GetRequiredService<CompactRecovery>();
        StorageNodeClient judge = NodeMonitor.Client(network, 0);
        ObjectId signer = network.Nodes[1].Id;

        Assert.Contains("not a member", await ClaimAsync(blob.Id, member: default, blob.Id), StringComparison.Ordinal);
        Assert.Contains("not signed by", await ClaimAsync(blob.Id, network.Nodes[2].Id, blob.Id), StringComparison.Ordinal);
        Assert.Contains("does not declare", await ClaimAsync(blob.Id, signer, other.Id), StringComparison.Ordinal);
        Assert.Equal(0, recovery.Decodes);

        Assert.Contains("is consistent", await ClaimAsync(blob.Id, signer, blob.Id), StringComparison.Ordinal);
        Assert.Contains("is consistent", await ClaimAsync(blob.Id, signer, blob.Id), StringComparison.Ordinal);
        Assert.Equal(1, recovery.Decodes);

        await network.Nodes[2].StopAsync();
        await network.Nodes[3].StopAsync();
        Assert.Contains("too few columns", await ClaimAsync(other.Id, signer, other.Id), StringComparison.Ordinal);

        async Task<string> ClaimAsync(BlobId target, ObjectId member, BlobId named)
        {
            LocalNode node = network.Services(0).GetRequiredService<LocalNodes>().Get("node-1");
            var statement = SignedMessage.Sign(node.ProtocolKey, NodeMonitor.Committee(network).Epoch, new InvalidBlobIdMessage(named));
            byte[] claim = BcsFormat.ToBytes(new InconsistencyClaim(member, statement));
            Task request = judge.PostInconsistencyEvidenceAsync(target, Axis.Primary, claim, Test);
            return (await Assert.ThrowsAsync<StorageNodeRefusedException>(() => request)).Message;
        }
    }

    private static async Task AssertNeverAcceptedAgainAsync(WalrusNetwork network, CommitteeSnapshot committee, DishonestWriter writer)
    {
        StorageNodeClients clients = network.Services(0).GetRequiredService<StorageNodeClients>();
        foreach (CommitteeMember member in committee.Members)
        {
            StorageNodeClient node = clients.For(member.Url);
            Assert.IsType<BlobStatus.Invalid>(await node.GetBlobStatusAsync(writer.Blob, Test));
            StorageNodeRefusedException refused = await Assert.ThrowsAsync<StorageNodeRefusedException>(
                () => node.PutMetadataAsync(writer.Blob, BcsFormat.ToBytes(writer.Metadata.Metadata), Test));
            Assert.Equal(StorageNodeReason.InvalidBlob, refused.Reason);
        }
    }
}

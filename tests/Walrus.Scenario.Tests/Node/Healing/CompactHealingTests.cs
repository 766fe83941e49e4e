using System.Buffers;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Contents;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Development;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing;
using Walrus.Node.Healing.Compact;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>Ten nodes hold 31 shards, so compact blobs survive the loss of any three nodes, but not of four.</summary>
public sealed class CompactHealingTests : IAsyncLifetime
{
    private const string Token = "a-token-of-this-test";

    private readonly List<CompactBlob> _compact = [];
    private WalrusNetwork _network = null!;
    private BlobId _full;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private CompactRecovery Recovery => _network.Services(0).GetRequiredService<CompactRecovery>();

    public async ValueTask InitializeAsync()
    {
        Assert.True(AdminToken.TryCreate(Token, out AdminToken? token));
        _network = await WalrusNetwork.StartAsync(new() { Shards = 31, CreateStore = GatedStore.CreateStore, AdminToken = token });
        await NodeMonitor.EventuallyAllAttestAsync(_network);
        _full = Assert.Single(await NodeMonitor.StoreAsync(_network, 50_000)).BlobId;
        foreach (int length in (int[])[1, 30_000, 300_000])
            _compact.Add(await CompactBlob.StoreAsync(_network.Gateway, length));
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Three_wiped_nodes_share_one_decode_of_each_compact_blob_and_heal_full_blobs_afterwards()
    {
        NetworkStatusBody status = await _network.Gateway.WaitForAsync("all is complete", static status => status.Tolerance.Reads == 3);
        Assert.Equal(
            "Writes survive 3 more node failures, and reads 3. Full blobs survive 6 more node failures.", status.Tolerance.Describe());
        Assert.Equal(new EncodingsBody(new(1, 50_000UL), new(3, 330_001UL)), status.Encodings);

        TaskCompletionSource disks = await WipeAsync(0, 1, 2);
        await AssertReadsAsync();
        Assert.Contains("COMPACT_BLOBS_AT_RISK", await DrainAsync(5), StringComparison.Ordinal);
        disks.SetResult();
        await AssertHealsAsync(0, 1, 2);

        Assert.Equal(_compact.Count, Recovery.Decodes);

        // No verdict is recorded, because healing took the fast path and did not re-encode the whole blob.
        Assert.All(_compact, blob => Assert.Null(Recovery.FindVerdict(blob.Id)));
        IEnumerable<BlobId> writes =
            from call in StoreOf(0).Calls where call.Method == nameof(ISliverStore.PutMetadataAsync) select call.Blob;
        Assert.Equal([_full], writes.SkipWhile(blob => blob != _full));
        foreach (int node in (int[])[3, 4, 5])
            await _network.Nodes[node].StopAsync();
        await AssertReadsAsync();
    }

    [Fact]
    public async Task Lying_nodes_cannot_corrupt_a_repair_or_make_a_blob_look_inconsistent()
    {
        await _network.Nodes[4].InjectAsync(TestFault.Lie);
        await _network.Nodes[7].InjectAsync(TestFault.Lie);
        (await WipeAsync(0)).SetResult();
        await AssertHealsAsync(0);

        await _network.Nodes[8].InjectAsync(TestFault.Lie);
        await AssertReadsAsync();
        Assert.Equal(CompactVerdict.Consistent, await Recovery.CheckAsync(_compact[^1].Id, Test));

        foreach (int node in (int[])[1, 2, 3, 5])
            await _network.Nodes[node].InjectAsync(TestFault.Lie);
        Assert.Equal(CompactVerdict.Unavailable, await Recovery.CheckAsync(_compact[^1].Id, Test));
    }

    [Fact]
    public async Task A_healer_stores_nothing_while_a_third_of_the_shards_send_wrong_columns()
    {
        BlobId blob = _compact[^1].Id;
        await FlipColumnsAsync(2, 4, 7);
        (await WipeAsync(0)).SetResult();
        NodeRepair repair = NodeMonitor.HealerOf(_network.Nodes[0]).Repair;
        await Until("only that blob remains", () => repair is { IsComplete: true, Cursor: { Left: 1, CanProgress: false } });

        Assert.Empty(_network.Nodes[0].Store.ListSlivers(blob));
        Assert.Null(Recovery.FindVerdict(blob));

        // Undo the corruption on node 2. That leaves exactly enough valid slivers to heal the blob.
        await FlipColumnsAsync(2);
        await AssertHealsAsync(0);

        async Task FlipColumnsAsync(params int[] nodes)
        {
            foreach (ISliverStore store in nodes.Select(node => _network.Nodes[node].Store))
            {
                foreach (SliverKey key in store.ListSlivers(blob))
                {
                    using IMemoryOwner<byte> column = (await store.ReadSliverAsync(key, Test))!;
                    byte[] bytes = column.Memory.ToArray();
                    bytes[bytes.Length / 2] ^= 1;
                    await store.DeleteSliverAsync(key, Test);
                    await store.PutSliverAsync(key, bytes, Test);
                }
            }
        }
    }

    [Fact]
    public async Task Four_wiped_nodes_heal_their_full_blobs_and_keep_their_seats_while_the_status_names_the_lost_blobs()
    {
        int[] weights = [.. _network.Nodes.Select(static node => node.Weight)];
        (await WipeAsync(0, 1, 2, 3)).SetResult();
        await NodeMonitor.EventuallyAllHoldAsync(_network, _full);

        using HttpResponseMessage read = await _network.Gateway.GetAsync(_compact[^1].Path, Test);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, read.StatusCode);
        Assert.Contains("needs 21 of its 31 columns", await read.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);

        await _network.Clock.AdvanceEpochsAsync(4, Test);
        await NodeMonitor.EventuallyAllAttestAsync(_network);
        Assert.Equal(weights, _network.Nodes.Select(static node => node.Weight));

        NetworkStatusBody status = await _network.Gateway.WaitForAsync("the loss shows", static status => status.Has("blobs_unreadable"));
        Assert.Equal(_compact.Select(static blob => $"{blob.Id}").Order(StringComparer.Ordinal), status.ListUnreadableBlobs());
        Assert.StartsWith("Some compact blobs cannot be read.", status.Tolerance.Describe(), StringComparison.Ordinal);
        await AssertHealsAsync(4, 5, 6, 7, 8, 9);

        SliverSurvey dashboard = ActivatorUtilities.CreateInstance<SliverSurvey>(_network.Services(0));
        Assert.Equal((11, 21), (dashboard.ShardsToRead(_full), dashboard.ShardsToRead(_compact[0].Id)));
        Assert.Equal(weights[4..].Sum(), (await dashboard.AskAsync(_compact[0].Id, Test)).Sum(static node => node.Present?.Length));
    }

    [Fact]
    public async Task Unrecoverable_blobs_are_healed_when_a_node_returns()
    {
        await _network.Nodes[9].StopAsync();
        (await WipeAsync(0, 1, 2)).SetResult();
        NodeRepair repair = NodeMonitor.HealerOf(_network.Nodes[0]).Repair;
        await Until("only lost blobs remain", () => repair is { IsComplete: true, Cursor: { Left: 3, CanProgress: false } });
        await NodeMonitor.AssertServesAsync(_network, 0, _full);

        await _network.Nodes[9].StartAsync();
        await AssertHealsAsync(0, 1, 2);
    }

    [Fact]
    public async Task A_request_for_recovery_symbols_is_refused_and_drops_no_column()
    {
        SymbolFilter filter = new SymbolFilter.Target(Axis.Secondary, new SliverIndex(0), ProofAxis: null);
        StorageNodeRefusedException refused = await Assert.ThrowsAsync<StorageNodeRefusedException>(
            () => NodeMonitor.Client(_network, 0).GetRecoverySymbolsAsync(_compact[^1].Id, filter, symbolSize: 1024, Test));
        Assert.Contains("is compact", refused.Message, StringComparison.Ordinal);
        Assert.Equal(0, StoreOf(0).Count(nameof(ISliverStore.DeleteSliverAsync)));
    }

    private GatedStore StoreOf(int node) => (GatedStore)_network.Nodes[node].Store;

    /// <summary>Wipes nodes, and holds their repairs until the result is completed.</summary>
    private async Task<TaskCompletionSource> WipeAsync(params int[] nodes)
    {
        TaskCompletionSource disks = new(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (int node in nodes)
        {
            NodeRepair repair = NodeMonitor.HealerOf(_network.Nodes[node]).Repair;
            await Until("the node has nothing to heal", async () => (await _network.Nodes[node].ReportAsync()).Backlog == 0);
            StoreOf(node).Gate = _ => disks.Task;
            StoreOf(node).Calls.Clear();
            await _network.Nodes[node].InjectAsync(new NodeFault(NodeFaultKind.Wipe, Rate: 1, Seed: 0));
            await Until("the node has noticed the loss", () => !repair.IsComplete);
        }

        return disks;
    }

    private async Task<string> DrainAsync(int node)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"/admin/v1/nodes/{node}/drain");
        request.Headers.Authorization = new("Bearer", Token);
        using HttpResponseMessage response = await _network.Gateway.SendAsync(request, Test);
        return await response.Content.ReadAsStringAsync(Test);
    }

    private Task AssertReadsAsync() => Task.WhenAll(_compact.Select(blob => blob.AssertReadsAsync(_network.Gateway)));

    private async Task AssertHealsAsync(params int[] nodes)
    {
        foreach (BlobId blob in _compact.Select(static blob => blob.Id).Append(_full))
        {
            foreach (int node in nodes)
            {
                await NodeMonitor.EventuallyHoldsAsync(_network, node, blob);
                await NodeMonitor.AssertServesAsync(_network, node, blob);
            }
        }
    }
}

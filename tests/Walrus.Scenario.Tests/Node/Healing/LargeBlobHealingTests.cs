using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Hosting.Parts;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing;
using Walrus.Node.Healing.Compact;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>
/// Limits repairs to 100 KB of memory, so that a 1 MB blob must be healed in pieces. The network has four nodes and 31 shards.
/// </summary>
public sealed class LargeBlobHealingTests : IAsyncLifetime
{
    private const int RepairBytes = 100_000, BlobBytes = 1_000_003;

    private WalrusNetwork _network = null!;
    private long _longestRead;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private CompactRecovery Recovery => Get<CompactRecovery>();

    public async ValueTask InitializeAsync()
    {
        Queue<ISliverStore> stores = [];
        while (stores.Count < 4)
            stores.Enqueue(await EmbeddedSliverStore.OpenAsync(new FaultyDevice(new MemoryDevice(), Measure), null, null, Test));
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 31, Silos = 1, Scrub = null, CreateStore = stores.Dequeue });
        await NodeMonitor.EventuallyAllAttestAsync(_network);
        Recovery.MaxBytes = RepairBytes;
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task A_compact_blob_is_healed_without_reading_a_whole_column()
    {
        CompactBlob blob = await CompactBlob.StoreAsync(_network.Gateway, BlobBytes);
        Dictionary<SliverKey, byte[]?> lost = await LoseAsync(blob.Id, node: 0);
        _longestRead = 0;

        await Get<BlobRebuilder>().RebuildAsync(NodeAt(0), blob.Id, Test);

        Assert.InRange(_longestRead, 1, lost.Values.First()!.Length / 4);
        await AssertRestoredAsync(lost, node: 0);
        Assert.Equal(1, Recovery.Decodes);
    }

    [Fact]
    public async Task Lying_nodes_cannot_make_a_blob_look_inconsistent_to_a_decode_in_windows()
    {
        CompactBlob blob = await CompactBlob.StoreAsync(_network.Gateway, BlobBytes);
        await _network.Nodes[1].InjectAsync(TestFault.Lie);
        Assert.Equal(CompactVerdict.Consistent, await Recovery.CheckAsync(blob.Id, Test));

        await _network.Nodes[2].InjectAsync(TestFault.Lie);
        Assert.Equal(CompactVerdict.Unavailable, await Recovery.CheckAsync(blob.Id, Test));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(30)]
    public async Task A_decode_in_windows_detects_a_wrong_source_or_parity_column(int column)
    {
        DishonestWriter writer = new(_network, Content.Of(1, BlobBytes), column, EncodingType.Compact);
        await writer.StoreAsync();

        Assert.Equal(CompactVerdict.Inconsistent, await Recovery.CheckAsync(writer.Blob, Test));
    }

    [Fact]
    public async Task A_full_blob_that_cannot_be_streamed_is_decoded_in_temporary_files()
    {
        BlobId blob = Assert.Single(await NodeMonitor.StoreAsync(_network, BlobBytes)).BlobId;
        Dictionary<SliverKey, byte[]?> lost = await LoseAsync(blob, node: 0);
        await LoseAsync(blob, node: 1);
        VerifiedBlobMetadata metadata = await Get<BlobReader>().ReadMetadataAsync(blob, NodeMonitor.Committee(_network), Test);

        // This reader has too little memory to decode the whole blob.
        using BoundedWork work = new();
        MemoryBudget memory = new(BlobBytes * 3 / 2, TimeProvider.System);
        BlobReader reader = new(Get<StorageNodeClients>(), memory, work, TimeProvider.System);
        string folder = Get<ProcessParts>().SpoolFolder;
        WholeBlobRebuild rebuild = new(reader, work, Get<ReadingCommittees>(), folder) { MaxBlobInMemory = RepairBytes };
        await rebuild.RebuildAsync(NodeAt(0), metadata, NodeMonitor.Member(_network, 0).Shards, Test);

        await AssertRestoredAsync(lost, node: 0);
    }

    [Fact]
    public async Task A_decode_in_temporary_files_uses_secondary_slivers_if_too_few_primary_ones_are_left()
    {
        byte[] content = Bytes.Random(1, BlobBytes), decoded = new byte[BlobBytes];
        BlobId blob = (await _network.Client.StoreAsync(content, epochs: 3)).BlobId;
        await LoseAsync(blob, node: 0);
        await Task.WhenAll(Enumerable.Range(1, 3).Select(node => LoseAsync(blob, node, Axis.Primary)));
        VerifiedBlobMetadata metadata = await Get<BlobReader>().ReadMetadataAsync(blob, NodeMonitor.Committee(_network), Test);
        SliverFetcher fetcher = Get<BlobReader>().CreateFetcher(metadata, NodeMonitor.Committee(_network), null, Get<BoundedWork>());
        await using SpooledDecode decode = new(metadata, fetcher, Get<ProcessParts>().SpoolFolder, RepairBytes);

        await decode.RunAsync(Get<BoundedWork>(), Test);

        decode.Read(0, decoded.AsSpan(..777));
        decode.Read(777, decoded.AsSpan(777..));
        Assert.Equal(content, decoded);
    }

    private T Get<T>() where T : notnull => _network.Services(0).GetRequiredService<T>();

    private LocalNode NodeAt(int index) => Get<LocalNodes>().All[index];

    private DeviceFault Measure(DeviceOperation operation)
    {
        if (operation.Kind == DeviceOperationKind.Read)
            _longestRead = Math.Max(_longestRead, operation.Length);
        return default;
    }

    /// <summary>Deletes a blob's slivers from one node without telling the node's healer. Returns the deleted slivers.</summary>
    private async Task<Dictionary<SliverKey, byte[]?>> LoseAsync(BlobId blob, int node, Axis? axis = null)
    {
        await NodeMonitor.EventuallyHoldsAsync(_network, node, blob);
        ISliverStore store = _network.Nodes[node].Store;
        Dictionary<SliverKey, byte[]?> lost = [];
        foreach (SliverKey key in store.ListSlivers(blob).Where(key => key.Axis == (axis ?? key.Axis)))
        {
            lost[key] = await Bytes.TakeAsync(store.ReadSliverAsync(key, Test));
            await store.DeleteSliverAsync(key, Test);
        }

        await store.FlushAsync(Test);
        return lost;
    }

    private async Task AssertRestoredAsync(Dictionary<SliverKey, byte[]?> lost, int node) =>
        Assert.Equal(lost.Values, await _network.Nodes[node].Store.ReadTogetherAsync([.. lost.Keys]));
}

using System.Buffers;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Client.Tests.Network;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Signatures;

namespace Walrus.Client.Tests.Writing;

/// <summary>
/// Tests a gateway's uploads to four nodes with four shards each, so any three nodes are a quorum. The clock is advanced manually.
/// </summary>
[Scenario]
public sealed class BundledUploadTests : IAsyncLifetime
{
    private const int SliversPerNode = 8;
    private static readonly BlobUploaderOptions InBackground = new() { BackgroundTimeout = TimeSpan.FromSeconds(5) };

    private MemoryNetwork _network = null!;
    private MemoryBudget _memory = null!;
    private int _seed;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _network = await MemoryNetwork.StartAsync(nodes: 4, shards: 16);
        _memory = new MemoryBudget(64 << 20, _network.Time);
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Theory]
    [InlineData(1000)]
    [InlineData(3_000_000)]
    public async Task Up_to_4_MiB_of_slivers_per_node_are_sent_in_one_request(int length)
    {
        Assert.Equal([0, 1, 2, 3], Holders(await UploadAsync(Uploader(), length: length)));
        Assert.All(_network.Ways, static way => Assert.Equal(1, way.Requests));
    }

    [Fact]
    public async Task A_large_blob_is_sent_as_several_bundles_or_as_single_slivers()
    {
        _network.Break(NodeFault.NoBundles, 3);
        Assert.Equal([0, 1, 2, 3], Holders(await UploadAsync(Uploader(), length: 4_100_000)));
        Assert.InRange(_network.Ways[0].SliverRequests.Count, 2, SliversPerNode / 2);
        Assert.All(_network.Nodes, static node => Assert.Equal(SliversPerNode, node.SliversPut));
    }

    [Theory]
    [InlineData((int)NodeFault.NoBundles)]
    [InlineData((int)NodeFault.ResetBundles)]
    public async Task A_node_without_bundle_support_gets_single_slivers_until_it_is_upgraded(int fault)
    {
        _network.Break((NodeFault)fault, 1);
        Assert.Equal(1 + SliversPerNode, await CountRequestsAsync());
        Assert.Equal(SliversPerNode, await CountRequestsAsync());
        _network.Break(NodeFault.None, 1);
        _network.Time.Advance(BundleClient.RetryAfter);
        Assert.Equal(1, await CountRequestsAsync());

        async Task<int> CountRequestsAsync()
        {
            _network.Ways[1].SliverRequests.Clear();
            Assert.Equal([0, 1, 2, 3], Holders(await UploadAsync(Uploader())));
            return _network.Ways[1].SliverRequests.Count;
        }
    }

    [Theory]
    [InlineData((int)NodeFault.Refuse)]
    [InlineData((int)NodeFault.Hang)]
    [InlineData((int)NodeFault.Fail)]
    [InlineData((int)NodeFault.BreakUploads)]
    [InlineData((int)NodeFault.Truncate)]
    [InlineData((int)NodeFault.Endless)]
    [InlineData((int)NodeFault.Lie)]
    public async Task A_failing_node_does_not_delay_the_upload_or_leak_memory(int fault)
    {
        _network.Break((NodeFault)fault, 2);
        UploadResult result = await UploadAsync(Uploader(InBackground));
        Assert.Equal<ushort>([0, 1, 3], result.Certificate.Signers);
        _network.Time.Advance(InBackground.BackgroundTimeout);
        await AllMemoryAsync();
    }

    [Fact]
    public async Task The_upload_waits_for_nodes_that_lag_behind_the_ledger()
    {
        _network.Nodes[0].StayUnregistered(attempts: 2);
        _network.Nodes[1].ConfirmationsBehind = 1;
        _network.Break(NodeFault.Refuse, 2);
        Assert.Equal<ushort>([0, 1, 3], (await _network.PumpAsync(UploadAsync(Uploader()))).Certificate.Signers);
    }

    [Fact]
    public async Task The_upload_to_a_slow_node_continues_after_the_call_returns()
    {
        _network.Break(NodeFault.Hang, 2);
        UploadResult result = await UploadAsync(Uploader(InBackground));
        Assert.Equal([0, 1, 3], Holders(result));
        _network.Ways[2].Release.SetResult();
        await AllMemoryAsync();
        Assert.Equal([0, 1, 2, 3], Holders(result));
    }

    [Fact]
    public async Task Background_uploads_use_at_most_a_quarter_of_the_memory()
    {
        _memory = new MemoryBudget(400_000, _network.Time);
        _network.Break(NodeFault.Hang, 2);
        BlobUploader uploader = Uploader(InBackground with { MinGrace = TimeSpan.Zero });
        for (int upload = 0; upload < 3; upload++)
            await UploadAsync(uploader);
        Assert.InRange(_memory.TotalBytes - _memory.FreeBytes, 1, _memory.TotalBytes / 4);
    }

    [Fact]
    public async Task Background_uploads_release_their_memory_when_a_new_upload_needs_it()
    {
        _memory = new MemoryBudget(400_000, _network.Time);
        _network.Break(NodeFault.Hang, 2);
        BlobUploader uploader = Uploader(InBackground);
        await UploadAsync(uploader);
        _network.Break(NodeFault.None, 2);
        Assert.Equal([0, 1, 2, 3], Holders(await UploadAsync(uploader, length: 90_000)));
        await AllMemoryAsync();
    }

    [Fact]
    public async Task An_in_process_upload_contacts_nodes_beyond_the_quorum_only_after_the_first_response()
    {
        RefusingNode[] nodes = [new(), new(), new(), new()];
        _network.InProcess = nodes;
        Task<UploadResult> upload = UploadAsync(Uploader(InBackground));
        await Task.WhenAll(nodes[..3].Select(static node => node.Called.Task)).WaitAsync(Test);
        Assert.False(nodes[3].Called.Task.IsCompleted);

        nodes[0].Answer.SetResult(null);
        await nodes[3].Called.Task.WaitAsync(Test);
        nodes[2].Answer.SetResult(null);
        nodes[3].Answer.SetResult(null);
        Assert.Equal<ushort>([0, 2, 3], (await upload).Certificate.Signers);
        Assert.Equal([1, 0, 1, 1], _network.Ways.Select(static way => way.Requests));
        _network.Time.Advance(InBackground.BackgroundTimeout);
        await AllMemoryAsync();
    }

    [Fact]
    public async Task An_in_process_store_that_hangs_is_retried_over_HTTP()
    {
        _network.InProcess = [new RefusingNode(), new RefusingNode(), new RefusingNode(), new RefusingNode()];
        UploadResult result = await _network.PumpAsync(UploadAsync(Uploader()));
        Assert.InRange(Holders(result).Count(), 3, 4);
    }

    [Fact]
    public async Task The_data_queued_for_a_hung_node_is_bounded()
    {
        RefusingNode[] nodes = [new(), new(), new(), new()];
        _network.InProcess = nodes;
        Array.ForEach(nodes[1..], static node => node.Answer.SetResult(null));
        BlobUploader uploader = Uploader(InBackground);
        for (int i = 0; i < 25; i++)
        {
            await UploadAsync(uploader, length: 1_500_000);
            _network.Time.Advance(InBackground.BackgroundTimeout);
        }

        Assert.InRange(nodes[0].ReceivedBytes, 1, 32 << 20);
        await AllMemoryAsync();
    }

    private BlobUploader Uploader(BlobUploaderOptions? options = null) =>
        new(_network.Clients, _memory, _network.Work, _network.Time, options);

    private async Task<UploadResult> UploadAsync(BlobUploader uploader, int length = 20_000)
    {
        using var caller = CancellationTokenSource.CreateLinkedTokenSource(Test);
        using PreparedBlob blob =
            await uploader.PrepareAsync(_network.Parameters, new MemoryBlobSource(EncodedBlob.Pattern(length, ++_seed)), Test);
        UploadResult result =
            await uploader.UploadAsync(blob, _network.Committee, BlobPersistence.Permanent, uploader.Deadline, caller.Token);
        await caller.CancelAsync();
        return result;
    }

    private async Task AllMemoryAsync() => (await _memory.TakeAsync(_memory.TotalBytes, Timeout.InfiniteTimeSpan, Test)).Dispose();

    private IEnumerable<int> Holders(UploadResult result)
    {
        (BlobId blob, _) = ProtocolMessage.Parse<StorageConfirmation>(result.Certificate.SerializedMessage.Span).Body;
        return _network.Nodes.Where(node => node.HoldsAll(blob)).Select(static node => node.Index);
    }

    /// <summary>A node that rejects an in-process store when the test signals it, so that the uploader falls back to HTTP.</summary>
    private sealed class RefusingNode : IInProcessNode
    {
        private long _receivedBytes;

        public long ReceivedBytes => Interlocked.Read(ref _receivedBytes);

        public TaskCompletionSource Called { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<NodeConfirmation?> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public BlsSecretKey? FindKey(CertifyingCommittee committee) => null;

        public Task<NodeConfirmation?> TryConfirmAsync(BlobId blob, BlobPersistence persistence) =>
            Task.FromResult<NodeConfirmation?>(null);

        public Task<NodeConfirmation?> TryStoreAsync(
            VerifiedBlobMetadata metadata, ReadOnlyMemory<byte>[] bundle, BlobPersistence persistence, bool isRegistered)
        {
            Interlocked.Add(ref _receivedBytes, bundle.Sum(static piece => piece.Length));
            Called.TrySetResult();
            return Answer.Task;
        }

        public ValueTask<LentSlivers?> TryLendAsync(
            BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs, CancellationToken cancellationToken) => default;

        public ValueTask<IMemoryOwner<byte>?> TryLendAsync(SymbolBundle request, CancellationToken cancellationToken) => default;

        public ValueTask<IMemoryOwner<byte>?> TryLendMetadataAsync(BlobId blob, CancellationToken cancellationToken) => default;
    }
}

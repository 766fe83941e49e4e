using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Client.Tests.Network;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;

namespace Walrus.Client.Tests.Writing;

[Scenario]
public sealed class BlobUploaderTests : IAsyncLifetime
{
    private MemoryNetwork? _network;
    private MemoryBudget? _memory;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private MemoryNetwork Network => _network!;

    public async ValueTask InitializeAsync()
    {
        _network = await MemoryNetwork.StartAsync(nodes: 10, shards: 10);
        _memory = new MemoryBudget(64 << 20, Network.Time);
    }

    private Task<UploadResult> UploadAsync(EncodedBlob blob, BlobUploaderOptions? options = null, BlobPersistence persistence = default) =>
        new BlobUploader(Network.Clients, _memory!, Network.Work, Network.Time, options)
            .UploadAsync(blob.Metadata, new MemoryBlobSource(blob.Bytes), Network.Committee, persistence, Test);

    private EncodedBlob Blob(int length = 20_000, int seed = 1) =>
        EncodedBlob.Encode(Network.Parameters, EncodedBlob.Pattern(length, seed));

    private static IEnumerable<int> Confirmed(IReadOnlyList<NodeUploadResult> nodes) =>
        Enumerable.Range(0, nodes.Count).Where(i => nodes[i].State == NodeUploadState.Confirmed);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(20_000)]
    [InlineData(300_001)]
    public async Task Every_node_receives_exactly_its_own_slivers_and_returns_a_confirmation(int length)
    {
        EncodedBlob blob = Blob(length);
        UploadResult result = await UploadAsync(blob);
        Assert.Equal(Enumerable.Range(0, 10), Confirmed(result.Nodes));
        Assert.All(Network.Nodes, node => Assert.True(node.HoldsAll(blob.Id)));
        foreach (MemoryNode node in Network.Nodes)
        {
            SliverPairIndex pair = Network.Committee.PairsOf(Network.Committee.Members[node.Index], blob.Id).Single();
            foreach (Axis axis in Enum.GetValues<Axis>())
            {
                using var stored = await node.GetSliverAsync(blob.Id, pair, axis, Test);
                Assert.Equal(blob.Sliver(pair, axis), stored.Memory.ToArray());
            }
        }

        Assert.Equal(_memory!.TotalBytes, _memory.FreeBytes);
    }

    [Fact]
    public async Task Certificate_is_signed_by_a_quorum_for_the_blob_object()
    {
        ObjectId blobObject = new(new byte[32]);
        EncodedBlob blob = Blob();
        UploadResult result = await UploadAsync(blob, persistence: BlobPersistence.Deletable(blobObject));
        Assert.True(result.Certificate.Signers.Length >= 7);
        (Epoch epoch, StorageConfirmation body) = ProtocolMessage.Parse<StorageConfirmation>(result.Certificate.SerializedMessage.Span);
        Assert.Equal(Network.Committee.Epoch, epoch);
        Assert.Equal(new StorageConfirmation(blob.Id, BlobPersistence.Deletable(blobObject)), body);
    }

    [Theory]
    [InlineData((int)NodeFault.Refuse)]
    [InlineData((int)NodeFault.Fail)]
    [InlineData((int)NodeFault.BreakUploads)]
    [InlineData((int)NodeFault.Truncate)]
    [InlineData((int)NodeFault.Endless)]
    [InlineData((int)NodeFault.Lie)]
    public async Task Upload_succeeds_with_the_maximum_number_of_faulty_nodes(int fault)
    {
        Network.Break((NodeFault)fault, 2, 5, 9);
        Task<UploadResult> upload = UploadAsync(Blob());
        UploadResult result = await PumpAsync(upload);
        Assert.Equal([0, 1, 3, 4, 6, 7, 8], Confirmed(result.Nodes));
        Assert.All([2, 5, 9], i => Assert.NotEqual(NodeUploadState.Confirmed, result.Nodes[i].State));
        Assert.Equal(_memory!.TotalBytes, _memory.FreeBytes);
    }

    [Fact]
    public async Task Hanging_nodes_are_abandoned_after_the_grace_period()
    {
        Network.Break(NodeFault.Hang, 2, 5, 9);
        Task<UploadResult> upload = UploadAsync(Blob(), new() { MinGrace = TimeSpan.FromSeconds(3) });
        await Network.PumpUntilAsync(() => Network.Nodes.Count(node => node.ConfirmationsGiven > 0) == 7);
        Assert.False(upload.IsCompleted);
        UploadResult result = await PumpAsync(upload);
        Assert.Equal(7, Confirmed(result.Nodes).Count());
        Assert.All([2, 5, 9], i => Assert.Equal(NodeUploadState.Unfinished, result.Nodes[i].State));
        Assert.InRange(Network.Time.GetUtcNow() - Network.Start, TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(15));
    }

    [Fact]
    public async Task Unreachable_nodes_are_retried_only_when_the_quorum_needs_them()
    {
        Network.Break(NodeFault.Refuse, 2, 5, 9);
        await PumpAsync(UploadAsync(Blob()));
        Assert.All([2, 5, 9], i => Assert.Equal(1, Network.Ways[i].Requests));

        Network.Break(NodeFault.Refuse, 0);
        EncodedBlob second = Blob(seed: 2);
        Task<UploadResult> upload = UploadAsync(second);
        await Network.PumpUntilAsync(() => Network.Nodes.Count(node => node.HoldsAll(second.Id)) == 6);
        Assert.False(upload.IsCompleted);
        Network.Break(NodeFault.None, 0, 2);
        UploadResult result = await PumpAsync(upload);
        Assert.True(Confirmed(result.Nodes).Count() >= 7);
    }

    [Fact]
    public async Task Upload_without_a_quorum_reports_the_missing_nodes_and_their_errors()
    {
        Network.Break(NodeFault.Refuse, 1, 2, 3, 4);
        var failed = await Assert.ThrowsAsync<InsufficientConfirmationsException>(
            () => PumpAsync(UploadAsync(Blob(), new() { Deadline = TimeSpan.FromSeconds(20) })));
        Assert.Equal(6, failed.ConfirmedWeight);
        Assert.Equal([0, 5, 6, 7, 8, 9], Confirmed(failed.Nodes));
        Assert.All([1, 2, 3, 4], i => Assert.IsType<NodeUnreachableException>(failed.Nodes[i].Failure));
        Assert.Contains("node-3", failed.Message, StringComparison.Ordinal);
        Assert.Equal(_memory!.TotalBytes, _memory.FreeBytes);
    }

    [Fact]
    public async Task Upload_fails_immediately_when_too_many_nodes_sign_for_a_later_epoch()
    {
        foreach (int node in new[] { 1, 2, 3, 4 })
            Network.Nodes[node].SignsNonsense = true;
        var failed = await Assert.ThrowsAsync<InsufficientConfirmationsException>(() => UploadAsync(Blob()));
        Assert.All([1, 2, 3, 4], i => Assert.IsType<NodeInOtherEpochException>(failed.Nodes[i].Failure));
    }

    [Fact]
    public async Task Upload_waits_for_nodes_that_are_still_in_the_previous_epoch()
    {
        foreach (int behind in (int[])[1, 2, 3, 4])
            Network.Nodes[behind].ConfirmationsBehind = 5;
        UploadResult result = await PumpAsync(UploadAsync(Blob()));
        Assert.True(Confirmed(result.Nodes).Count() >= 7);
        Assert.Equal(Network.Committee.Epoch, ProtocolMessage.Parse<StorageConfirmation>(result.Certificate.SerializedMessage.Span).Epoch);
    }

    [Fact]
    public async Task Upload_waits_for_nodes_that_see_the_registration_late()
    {
        foreach (MemoryNode node in Network.Nodes)
            node.StayUnregistered(attempts: 3);
        UploadResult result = await PumpAsync(UploadAsync(Blob()));
        Assert.Equal(10, Confirmed(result.Nodes).Count());
    }

    [Fact]
    public async Task Slivers_that_nodes_already_have_are_not_sent_again()
    {
        EncodedBlob blob = Blob();
        blob.StoreOn(Network);
        SliverPairIndex pair = Network.Committee.PairsOf(Network.Committee.Members[4], blob.Id).Single();
        Network.Nodes[4].Drop(blob.Id, pair, Axis.Secondary);
        UploadResult result = await UploadAsync(blob);
        Assert.Equal(10, Confirmed(result.Nodes).Count());
        Assert.Equal([0, 0, 0, 0, 1, 0, 0, 0, 0, 0], Network.Nodes.Select(node => node.SliversPut));
    }

    [Fact]
    public async Task Upload_succeeds_when_a_small_batch_size_requires_several_passes()
    {
        EncodedBlob blob = Blob(300_000);
        UploadResult result = await UploadAsync(blob, new() { BatchBytes = 300_000 });
        Assert.Equal(10, Confirmed(result.Nodes).Count());
        Assert.All(Network.Nodes, node => Assert.True(node.HoldsAll(blob.Id)));
    }

    [Fact]
    public async Task The_slivers_of_one_pass_are_sent_before_the_next_are_encoded()
    {
        const int BatchBytes = 300_000;
        EncodedBlob blob = Blob(300_000);
        long most = 0;
        WatchedSource source = new(blob.Bytes, () => most = Math.Max(most, _memory!.TotalBytes - _memory.FreeBytes));
        await new BlobUploader(Network.Clients, _memory!, Network.Work, Network.Time, new() { BatchBytes = BatchBytes })
            .UploadAsync(blob.Metadata, source, Network.Committee, BlobPersistence.Permanent, Test);
        Assert.All(Network.Nodes, node => Assert.True(node.HoldsAll(blob.Id)));
        Assert.InRange(most, 1, BatchBytes);
    }

    [Fact]
    public async Task Blob_that_exceeds_the_memory_budget_fails_instead_of_hanging()
    {
        _memory = new MemoryBudget(1000, Network.Time);
        MemoryBudgetException refused = await Assert.ThrowsAsync<MemoryBudgetException>(() => UploadAsync(Blob(300_000)));
        Assert.False(refused.IsTransient);
    }

    [Fact]
    public async Task Unreadable_source_fails_the_upload_with_its_exception()
    {
        EncodedBlob blob = Blob();
        await Assert.ThrowsAsync<IOException>(() => new BlobUploader(Network.Clients, _memory!, Network.Work, Network.Time)
            .UploadAsync(blob.Metadata, new BrokenSource(blob.Bytes.Length), Network.Committee, BlobPersistence.Permanent, Test));
        Assert.Equal(_memory!.TotalBytes, _memory.FreeBytes);
    }

    [Fact]
    public async Task Cancelling_an_upload_throws_OperationCanceledException()
    {
        Network.Break(NodeFault.Hang, Enumerable.Range(0, 10));
        using CancellationTokenSource cancel = new();
        EncodedBlob blob = Blob();
        Task<UploadResult> upload = new BlobUploader(Network.Clients, _memory!, Network.Work, Network.Time)
            .UploadAsync(blob.Metadata, new MemoryBlobSource(blob.Bytes), Network.Committee, BlobPersistence.Permanent, cancel.Token);
        await Until("a request hangs at every node", () => Network.Ways.All(way => way.Hanging > 0));
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => upload);
    }

    /// <summary>Advances the clock until the upload has ended.</summary>
    private Task<UploadResult> PumpAsync(Task<UploadResult> upload) => Network.PumpAsync(upload);

    public async ValueTask DisposeAsync()
    {
        await Network.DisposeAsync();
    }

    private sealed class WatchedSource(byte[] bytes, Action read) : IBlobSource
    {
        private readonly Lock _lock = new();

        public long Length => bytes.Length;

        public void Read(long offset, Span<byte> destination)
        {
            lock (_lock)
                read();
            bytes.AsSpan((int)offset, destination.Length).CopyTo(destination);
        }
    }

    private sealed class BrokenSource(long length) : IBlobSource
    {
        public long Length => length;

        public void Read(long offset, Span<byte> destination) => throw new IOException("the disk is gone");
    }
}

using System.Buffers;
using System.Collections.Concurrent;
using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Signatures;

namespace Walrus.Client.Tests.Reading;

/// <summary>Tests long reads from in-process nodes, which prefetch on a separate thread.</summary>
[Scenario]
public sealed class ReadAheadTests : ReadingNetwork
{
    private readonly List<NodeThatLendsNothing> _nodes = [];

    private protected override BlobReaderOptions Options { get; } = new() { WindowBytes = 2 << 20 };

    protected override int Shards => 100;

    [Theory]
    [InlineData(0, false)]
    [InlineData(3, false)]
    [InlineData(6, true)]
    public async Task Read_survives_nodes_that_fail_midway(int gone, bool isRebuilt)
    {
        (EncodedBlob blob, BlobRead read) = await StartAsync();
        await using (read)
        {
            Network.Break(NodeFault.Refuse, Enumerable.Range(0, gone));
            using MemoryStream bytes = new();
            await read.CopyToAsync(bytes, Test);
            Assert.True(blob.Bytes.AsSpan().SequenceEqual(bytes.ToArray()));
            Assert.Equal(isRebuilt, read.Rebuilt is not null);
        }
    }

    [Fact]
    public async Task Neighbouring_slivers_of_nodes_that_are_down_are_recovered_in_one_batch()
    {
        (EncodedBlob blob, BlobRead first) = await StartAsync();
        await first.DisposeAsync();

        // The first window ends with row 6.
        Network.Break(NodeFault.Refuse, Enumerable.Range(6, 3).Select(row => HolderOf(blob, row)));
        await ReadAsync(blob);
        _nodes.ForEach(static node => node.Batches.Clear());

        byte[] bytes = await ReadAsync(blob);
        Assert.True(blob.Bytes.AsSpan().SequenceEqual(bytes));
        Assert.Equal(["16 17 18", "26 27 28", "6 7 8"], _nodes.SelectMany(static node => node.Batches).Distinct().Order());
    }

    [Theory]
    [InlineData(0, false, 15)]
    [InlineData(0, true, 15)]
    [InlineData(32, false, 8)]
    [InlineData(32, true, 4)]
    public async Task A_read_prefetches_fewer_rows_when_half_of_the_memory_budget_is_in_use(int takenMiB, bool skipsRoots, int rows)
    {
        (EncodedBlob blob, BlobRead first) = await StartAsync();
        await first.DisposeAsync();
        using MemoryLease others = Memory.TryTake(takenMiB << 20)!;
        long before = Memory.FreeBytes;

        await using BlobRead read =
            await Reader.OpenAsync(blob.Metadata, Network.Committee, range: null, ConsistencyCheck.Default, skipsRoots, Test);

        Assert.Equal((long)rows * blob.Metadata.SliverLength(Axis.Primary), before - Memory.FreeBytes);
        using MemoryStream bytes = new();
        await read.CopyToAsync(bytes, Test);
        Assert.True(blob.Bytes.AsSpan().SequenceEqual(bytes.ToArray()));
    }

    [Fact]
    public async Task Prefetching_stops_when_a_write_to_the_destination_fails()
    {
        (EncodedBlob blob, BlobRead read) = await StartAsync();
        await using (read)
            await Assert.ThrowsAsync<NotSupportedException>(() => read.CopyToAsync(new MemoryStream([], writable: false), Test));
        Assert.InRange(read.Served.Bytes.Values.Sum(), 1, blob.Bytes.Length / 2);
    }

    [Fact]
    public async Task Cancelling_a_read_cancels_its_hanging_requests()
    {
        (_, BlobRead read) = await StartAsync();
        await using (read)
        {
            Network.Break(NodeFault.Hang, Enumerable.Range(0, 10));
            using CancellationTokenSource impatience = new();
            Task copy = read.CopyToAsync(Stream.Null, impatience.Token);
            await Network.PumpUntilAsync(() => Network.Ways.Exists(static way => way.Hanging > 0));
            await impatience.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => copy);
        }

        Assert.All(Network.Ways, static way => Assert.Equal(0, way.Hanging));
    }

    private async Task<(EncodedBlob, BlobRead)> StartAsync()
    {
        _nodes.AddRange(Network.Nodes.Select(static _ => new NodeThatLendsNothing()));
        Network.InProcess = [.. _nodes];
        EncodedBlob blob = Stored(10_000_000);
        return (blob, await Reader.OpenAsync(blob.Metadata, Network.Committee, range: null, ConsistencyCheck.Default, Test));
    }

    /// <summary>
    /// A fake in-process node that returns no data. Reads count as local, but still go through the fault-injecting handlers.
    /// </summary>
    private sealed class NodeThatLendsNothing : IInProcessNode
    {
        /// <summary>The missing rows of each request for symbols.</summary>
        public ConcurrentQueue<string> Batches { get; } = [];

        public ValueTask<LentSlivers?> TryLendAsync(
            BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs, CancellationToken cancellationToken) => default;

        public ValueTask<IMemoryOwner<byte>?> TryLendAsync(SymbolBundle request, CancellationToken cancellationToken)
        {
            Batches.Enqueue(string.Join(' ', request.Symbols));
            return default;
        }

        public ValueTask<IMemoryOwner<byte>?> TryLendMetadataAsync(BlobId blob, CancellationToken cancellationToken) => default;

        public BlsSecretKey? FindKey(CertifyingCommittee committee) => null;

        public Task<NodeConfirmation?> TryConfirmAsync(BlobId blob, BlobPersistence persistence) => throw new NotSupportedException();

        public Task<NodeConfirmation?> TryStoreAsync(
            VerifiedBlobMetadata metadata, ReadOnlyMemory<byte>[] bundle, BlobPersistence persistence, bool isRegistered) =>
            throw new NotSupportedException();
    }
}

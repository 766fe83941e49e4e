using System.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;

namespace Walrus.Client.Tests.Reading;

/// <summary>A long read from nodes of the same process, which fetches on a thread of its own.</summary>
public sealed class ReadAheadTests : ReadingNetwork
{
    private protected override BlobReaderOptions Options { get; } = new() { WindowBytes = 2 << 20 };

    protected override int Shards => 100;

    [Theory]
    [InlineData(0, false)]
    [InlineData(3, false)]
    [InlineData(6, true)]
    public async Task Nodes_that_fail_midway_are_read_around(int gone, bool isRebuilt)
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
    public async Task A_destination_that_fails_ends_the_fetching()
    {
        (EncodedBlob blob, BlobRead read) = await StartAsync();
        await using (read)
            await Assert.ThrowsAsync<NotSupportedException>(() => read.CopyToAsync(new MemoryStream([], writable: false), Test));
        Assert.InRange(read.Served.Bytes.Values.Sum(), 1, blob.Bytes.Length / 2);
    }

    [Fact]
    public async Task Giving_up_while_nodes_are_silent_ends_their_requests()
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
        Network.InProcess = [.. Network.Nodes.Select(static _ => new NodeThatLendsNothing())];
        EncodedBlob blob = Stored(10_000_000);
        return (blob, await Reader.OpenAsync(blob.Metadata, Network.Committee, range: null, ConsistencyCheck.Default, Test));
    }

    /// <summary>Reads count as local, but still take the ways that have fault switches.</summary>
    private sealed class NodeThatLendsNothing : IInProcessNode
    {
        public ValueTask<LentSlivers?> TryLendAsync(
            BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs, CancellationToken cancellationToken) => default;

        public ValueTask<IMemoryOwner<byte>?> TryLendAsync(SymbolBundle request, CancellationToken cancellationToken) => default;

        public ValueTask<IMemoryOwner<byte>?> TryLendMetadataAsync(BlobId blob, CancellationToken cancellationToken) => default;

        public void Prefetch(BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs) { }

        public Task<SignedMessage?> TryStoreAsync(
            VerifiedBlobMetadata metadata, ReadOnlyMemory<byte>[] bundle, BlobPersistence persistence) => throw new NotSupportedException();
    }
}

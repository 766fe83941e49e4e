using Walrus.Client.Reading;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;

namespace Walrus.Client.Tests.Reading;

/// <summary>Tests the counts of bytes delivered and of bytes served by each node, on which payments are based.</summary>
[Scenario]
public sealed class ServedTallyTests : ReadingNetwork
{
    [Fact]
    public async Task Served_bytes_count_the_slivers_that_each_node_sent()
    {
        EncodedBlob blob = Stored(28_000); // four rows of 7000 bytes
        await using BlobRead read =
            await Reader.OpenAsync(blob.Id, Network.Committee, new ByteRange(7000, 7001), ConsistencyCheck.Default, Test);
        await read.CopyToAsync(Stream.Null, Test);
        Assert.Equal(7001, read.HandedOut);
        // Two slivers are fetched, each with one row and a few bytes of framing.
        Assert.InRange(read.Served.Bytes.Values.Sum(), 14_000, 14_100);
        Assert.All(read.Served.Bytes.Keys, node => Assert.Contains(Network.Committee.Members, member => member.NodeId == node));
    }

    [Fact]
    public async Task Delivered_byte_count_includes_the_write_that_failed()
    {
        EncodedBlob blob = Stored(28_000);
        await using BlobRead read = await Reader.OpenAsync(blob.Id, Network.Committee, null, ConsistencyCheck.Default, Test);
        using BrokenStream destination = new(goodWrites: 1);
        await Assert.ThrowsAsync<IOException>(() => read.CopyToAsync(destination, Test));
        Assert.Equal(14_000, read.HandedOut);
    }

    [Fact]
    public async Task Bytes_of_a_rebuilt_blob_count_as_served_and_delivered()
    {
        EncodedBlob blob = Stored(28_000);
        await using BlobRead read = await Reader.OpenAsync(blob.Id, Network.Committee, null, ConsistencyCheck.Strict, Test);
        await read.CopyToAsync(Stream.Null, Test);
        Assert.Equal(28_000, read.HandedOut);
        Assert.True(read.Served.Bytes.Values.Sum() >= 28_000);
    }

    private sealed class BrokenStream(int goodWrites) : MemoryStream
    {
        private int _writes;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            _writes++ < goodWrites ? base.WriteAsync(buffer, cancellationToken) : throw new IOException("the client is gone");
    }
}

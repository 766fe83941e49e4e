using Walrus.Client.Reading;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;

namespace Walrus.Client.Tests.Reading;

/// <summary>Tests failures in the middle of a read, using blobs that are longer than the prefetch window.</summary>
[Scenario]
public sealed class LongBlobTests : ReadingNetwork
{
    private protected override BlobReaderOptions Options { get; } = new() { WindowSlivers = 2 };

    protected override int Shards => 31;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Read_survives_nodes_that_fail_midway(bool lies)
    {
        EncodedBlob blob = Stored(100_000); // eleven rows
        await using BlobRead read = await Reader.OpenAsync(blob.Id, Network.Committee, null, ConsistencyCheck.Default, Test);
        int[] holders = [.. Enumerable.Range(5, 3).Select(row => HolderOf(blob, row))];
        Network.Break(lies ? NodeFault.Lie : NodeFault.Refuse, holders);
        Assert.Equal(blob.Bytes, await Network.PumpAsync(CopyAsync(read)));
        Assert.NotEmpty(Observed);
    }

    [Fact]
    public async Task Read_throws_after_writing_only_correct_bytes_if_too_many_nodes_fail_midway()
    {
        EncodedBlob blob = Stored(100_000);
        await using BlobRead read = await Reader.OpenAsync(blob.Id, Network.Committee, null, ConsistencyCheck.Default, Test);
        Network.Break(NodeFault.Refuse, Enumerable.Range(0, 10));
        using MemoryStream bytes = new();
        await Assert.ThrowsAsync<BlobUnavailableException>(() => Network.PumpAsync(Run(read.CopyToAsync(bytes, Test))));
        Assert.InRange(bytes.Length, 1, blob.Bytes.Length - 1);
        Assert.Equal(blob.Bytes.AsMemory(0, (int)bytes.Length).ToArray(), bytes.ToArray());
    }

    [Fact]
    public async Task Aborted_read_releases_its_memory()
    {
        EncodedBlob blob = Stored(100_000);
        await using (BlobRead read = await Reader.OpenAsync(blob.Id, Network.Committee, null, ConsistencyCheck.Default, Test))
        {
            Assert.True(Memory.FreeBytes < Memory.TotalBytes);
            await Assert.ThrowsAsync<NotSupportedException>(() => read.CopyToAsync(new MemoryStream([], writable: false), Test));
        }

        Assert.Equal(Memory.TotalBytes, Memory.FreeBytes);
    }

    private static async Task<byte[]> CopyAsync(BlobRead read)
    {
        using MemoryStream bytes = new();
        await read.CopyToAsync(bytes, Test);
        return bytes.ToArray();
    }

    private static async Task<bool> Run(Task task)
    {
        await task;
        return true;
    }
}

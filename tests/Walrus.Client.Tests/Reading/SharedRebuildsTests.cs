using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;

namespace Walrus.Client.Tests.Reading;

/// <summary>
/// Tests shared rebuilds. Six nodes are down, including the holders of the first three rows, so any range in these rows needs a full
/// rebuild.
/// </summary>
[Scenario]
public sealed class SharedRebuildsTests : ReadingNetwork
{
    private static readonly ByteRange First = new(10, 1000), Second = new(1_000_000, 1000);

    [Fact]
    public async Task Concurrent_and_subsequent_range_reads_share_one_rebuild()
    {
        EncodedBlob blob = StoredWithSixGone();
        BlobRead[] reads = await Task.WhenAll(OpenAsync(blob, First), OpenAsync(blob, Second));
        Assert.Same(reads[0].Rebuilt, reads[1].Rebuilt);
        foreach (BlobRead read in reads)
            await read.DisposeAsync();

        int requests = SliverRequests();
        Network.Time.Advance(SharedRebuilds.IdleTime - TimeSpan.FromMilliseconds(1));
        Assert.Equal(blob.Bytes[1_000_000..1_001_000], await ReadAsync(blob, Second));
        Assert.Equal(requests, SliverRequests());
        Assert.NotEqual(Memory.TotalBytes, Memory.FreeBytes);
        Network.Time.Advance(SharedRebuilds.IdleTime);
    }

    [Fact]
    public async Task Idle_blob_is_evicted_when_another_read_needs_memory()
    {
        EncodedBlob blob = StoredWithSixGone(), other = Stored(SharedRebuilds.MinBlobBytes, seed: 2);
        await ReadAsync(blob, First);
        using MemoryLease rest = Memory.TryTake(Memory.FreeBytes - 500_000)!;
        Assert.Equal(other.Bytes, await ReadAsync(other));
    }

    [Fact]
    public async Task Cancelling_one_reader_does_not_cancel_the_shared_rebuild()
    {
        EncodedBlob blob = StoredWithSixGone();
        Network.Break(NodeFault.Hang, HolderOf(blob, 9));
        using CancellationTokenSource impatience = new();
        Task<BlobRead> first = Reader.OpenAsync(blob.Metadata, Network.Committee, First, ConsistencyCheck.Default, impatience.Token);
        await Network.PumpUntilAsync(() => !Network.Ways[HolderOf(blob, 9)].SliverRequests.IsEmpty);
        Task<byte[]> second = ReadAsync(blob, Second);
        await Network.PumpUntilAsync(static () => true);
        await impatience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Network.Ways[HolderOf(blob, 9)].Release.SetResult();
        Assert.Equal(blob.Bytes[1_000_000..1_001_000], await second);
        Network.Time.Advance(SharedRebuilds.IdleTime);
    }

    [Fact]
    public async Task Failed_rebuild_is_not_cached()
    {
        EncodedBlob blob = StoredWithSixGone();
        Network.Break(NodeFault.Refuse, HolderOf(blob, 9));
        await Assert.ThrowsAsync<BlobUnavailableException>(() => ReadAsync(blob, First));
        Network.Break(NodeFault.None, HolderOf(blob, 9));
        Assert.Equal(blob.Bytes[10..1010], await ReadAsync(blob, First));
        Network.Time.Advance(SharedRebuilds.IdleTime);
    }

    [Fact]
    public async Task Verified_read_does_not_reuse_an_unverified_rebuild()
    {
        EncodedBlob blob = StoredWithSixGone();
        await using (BlobRead trusting =
            await Reader.OpenAsync(blob.Metadata, Network.Committee, First, ConsistencyCheck.Default, skipsRoots: true, Test))
        await using (BlobRead verified = await OpenAsync(blob, First))
            Assert.NotSame(trusting.Rebuilt, verified.Rebuilt);
        Network.Time.Advance(SharedRebuilds.IdleTime);
    }

    private EncodedBlob StoredWithSixGone()
    {
        EncodedBlob blob = Stored(SharedRebuilds.MinBlobBytes);
        Network.Break(NodeFault.Refuse, ((int[])[0, 1, 2, 4, 5, 6]).Select(row => HolderOf(blob, row)));
        return blob;
    }

    private Task<BlobRead> OpenAsync(EncodedBlob blob, ByteRange range) =>
        Reader.OpenAsync(blob.Metadata, Network.Committee, range, ConsistencyCheck.Default, Test);

    private int SliverRequests() => Network.Ways.Sum(static way => way.SliverRequests.Count);
}

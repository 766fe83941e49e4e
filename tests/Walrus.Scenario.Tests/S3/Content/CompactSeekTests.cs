using Walrus.Network.Support.S3;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

/// <summary>Compares short reads from a compact bucket and a full one. Each of ten nodes has a simulated hard disk.</summary>
public sealed class CompactSeekTests
{
    private const int Reads = 24, RangeBytes = 64 << 10;

    private readonly HardDisk[] _disks = [.. Enumerable.Range(0, 10).Select(static _ => new HardDisk())];

    [Fact]
    public async Task Short_reads_from_a_compact_bucket_seek_once_on_each_disk_that_they_touch()
    {
        Queue<ISliverStore> stores = [];
        foreach (HardDisk disk in _disks)
            stores.Enqueue(await EmbeddedSliverStore.OpenAsync(disk.Mount(), null));
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Shards = 301, Epoch = TimeSpan.FromDays(30), CreateStore = stores.Dequeue });
        TestBucket full = await TestBucket.CreateAsync(network, "full"), compact = full with { Name = "compact" };
        (await compact.SendAsync("PUT ", headers: "x-walrus-encoding: compact")).Is("200");

        (Cost fullFile, Cost fullRange) = await MeasureAsync(full);
        (Cost file, Cost range) = await MeasureAsync(compact);

        Timing.Report("a packed file of 4 KB, seeks", file.Seeks, 2 * fullFile.Seeks);
        Timing.Report("a packed file of 4 KB, on the busiest disk", file.Latency, 1.5 * fullFile.Latency);
        Timing.Report("a range of 64 KiB, seeks", range.Seeks, 2 * fullRange.Seeks);
        Timing.Report("a range of 64 KiB, on the busiest disk", range.Latency, 1.5 * fullRange.Latency);
        Assert.InRange(file.Seeks, 1, 2 * fullFile.Seeks);
        Assert.Equal(1, range.SeeksOnBusiestDisk);
    }

    private async Task<(Cost File, Cost Range)> MeasureAsync(TestBucket bucket)
    {
        await bucket.PutAsync("large", TestBucket.Bytes(8 << 20));
        for (int file = 0; file < 4 * Reads; file++)
            await bucket.PutAsync($"{file}", TestBucket.Bytes(4000, file));
        await bucket.WaitAsync(minutes: 10);
        return (await MedianAsync(read => bucket.GetAsync($"{4 * read}")), await MedianAsync(read => GetRangeAsync(read * 333_333)));

        async Task GetRangeAsync(int start) =>
            (await bucket.SendAsync("GET large", headers: $"Range: bytes={start}-{start + RangeBytes - 1}")).Is("206");
    }

    /// <summary>The median ignores the first read, which also fetches the metadata, and any background work of the nodes.</summary>
    private async Task<Cost> MedianAsync(Func<int, Task> read)
    {
        List<DiskUsage[]> reads = [];
        while (reads.Count < Reads)
        {
            Array.ForEach(_disks, static disk => disk.Reset());
            await read(reads.Count);
            reads.Add(Array.ConvertAll(_disks, static disk => disk.Usage));
        }

        return new Cost(
            Median(static disks => disks.Sum(static disk => disk.Seeks)),
            Median(static disks => disks.Max(static disk => disk.Seeks)),
            Median(static disks => disks.Max(static disk => disk.Elapsed)));

        T Median<T>(Func<DiskUsage[], T> measure) => reads.Select(measure).Order().ElementAt(Reads / 2);
    }

    private sealed record Cost(long Seeks, long SeeksOnBusiestDisk, TimeSpan Latency);
}

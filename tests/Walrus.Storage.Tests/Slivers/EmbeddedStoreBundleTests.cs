using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Storage.Tests.Devices;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Slivers that arrive together share a record and a write, but are still verified, deleted and restored individually.</summary>
public sealed class EmbeddedStoreBundleTests
{
    private const int FirstPart = LogFormat.HeaderLength + LogRecordHeader.Length;
    private static readonly string First = LogFormat.SegmentName(1);
    private readonly MemoryDevice _disk = new();

    [Theory]
    [InlineData(200, 100, 1, 1)]
    [InlineData(2000, 100, 4, 1)]
    [InlineData(9, 1 << 20, 3, 9)]
    public async Task A_blob_needs_only_one_disk_write_and_one_disk_read_unless_it_is_large(int count, int length, int writes, int reads)
    {
        using TemporaryFolder folder = TemporaryFolder.InMemory();
        List<DeviceOperationKind> seen = [];
        await using EmbeddedSliverStore store = await OpenAsync(new FaultyDevice(new LocalDevice(folder.Path), operation =>
        {
            if (operation.Offset > 0)
                seen.Add(operation.Kind);
            return default;
        }));
        SliverKey[] keys = Bytes.Keys(1, count);
        byte[] payload = Bytes.Random(1, length);
        Assert.Equal(count, await store.PutTogetherAsync(keys, _ => payload));
        Assert.All(await store.ReadTogetherAsync(keys), read => Assert.True(payload.AsSpan().SequenceEqual(read)));
        Assert.Equal(writes, seen.Count(kind => kind == DeviceOperationKind.Write));
        Assert.Equal(reads, seen.Count(kind => kind == DeviceOperationKind.Read));
    }

    [Fact, Scenario]
    public async Task Concurrently_written_bundles_are_all_found_after_an_index_rebuild()
    {
        using TemporaryFolder folder = TemporaryFolder.InMemory();
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(folder.Path))
            await Task.WhenAll(
                Enumerable.Range(0, 80).Select(blob => store.PutTogetherAsync(Bytes.Keys((byte)blob, 498), _ => [1]).AsTask()));
        await using EmbeddedSliverStore rebuilt = await OpenAsync(new LocalDevice(folder.Path));
        Assert.Equal((80 * 498, 0), (rebuilt.GetStatistics().Slivers, rebuilt.GetStatistics().DamagedRecords));
    }

    [Fact, Scenario]
    public async Task A_flipped_bit_loses_one_sliver_or_the_whole_bundle_if_it_is_in_the_bundle_header()
    {
        SliverKey[] keys = Bytes.Keys(1, 3), next = Bytes.Keys(2, 2);
        int end;
        await using (EmbeddedSliverStore store = await OpenAsync(_disk))
        {
            await store.PutTogetherAsync(keys, Bytes.For);
            end = _disk.Read(First).Length;
            await store.PutTogetherAsync(next, Bytes.For);
        }
        for (int offset = LogFormat.HeaderLength; offset < end; offset += 4)
        {
            await using EmbeddedSliverStore store = await OpenAsync(Flip(_disk.Copy(), First, offset));
            byte[]?[] read = await store.ReadTogetherAsync(keys);
            Assert.Equal(offset < FirstPart ? 0 : 2, read.Count(sliver => sliver is not null));
            Assert.Equal(keys.Select(key => store.ContainsSliver(key) ? Bytes.For(key) : null), read);
            Assert.Equal(next.Select(Bytes.For), await store.ReadTogetherAsync(next));
            Assert.Equal(1, store.GetStatistics().DamagedRecords);
        }
    }

    [Fact]
    public async Task Rarely_read_slivers_are_intact_during_concurrent_writes_and_after_a_restart()
    {
        using TemporaryFolder folder = new();
        SliverKey[][] blobs = [.. Enumerable.Range(0, 8).Select(blob => Bytes.Keys((byte)blob, 8))];
        await using (EmbeddedSliverStore store = await OpenAsync(new LocalDevice(folder.Path)))
        {
            await Parallel.ForAsync(0, blobs.Length, async (blob, stop) =>
            {
                SliverPayload[] slivers = [.. blobs[blob].Select(
                    (key, i) => new SliverPayload(key.Shard, key.Axis, Large(key)) { IsRarelyRead = i >= blob % 4 })];
                await store.PutSliversAsync(blobs[blob][0].Blob, default, slivers, stop);
                await RequireWholeAsync(store, blobs[blob]);
            });
        }
        await using EmbeddedSliverStore rebuilt = await OpenAsync(new LocalDevice(folder.Path));
        await RequireWholeAsync(rebuilt, [.. blobs.SelectMany(static keys => keys)]);

        static byte[] Large(SliverKey key) => [.. Bytes.For(key), .. Bytes.Random(key.Shard.Value, 100_001)];

        static async Task RequireWholeAsync(EmbeddedSliverStore store, SliverKey[] keys) =>
            Assert.All(await store.ReadTogetherAsync(keys), (read, i) => Assert.True(Large(keys[i]).AsSpan().SequenceEqual(read)));
    }

    [Fact]
    public async Task Slivers_are_erased_individually_and_the_bundle_header_is_erased_last()
    {
        SliverKey[] keys = Bytes.Keys(1, 4);
        await using EmbeddedSliverStore store = await OpenAsync(_disk);
        await store.PutTogetherAsync(keys, Bytes.For);
        int end = _disk.Read(First).Length;
        Assert.Equal(2, await store.DeleteShardAsync(new ShardIndex(0)));
        await store.FlushAsync();
        Assert.Equal([false, false, true, true], keys.Select(key => _disk.Read(First).AsSpan().IndexOf(Bytes.For(key)) > 0));
        Assert.Equal(2, await store.DeleteShardAsync(new ShardIndex(1)));
        await store.FlushAsync();
        Assert.Equal(new byte[end - LogFormat.HeaderLength], _disk.Read(First)[LogFormat.HeaderLength..end]);
    }

    [Fact]
    public async Task The_original_bundle_survives_a_torn_write_during_a_rewrite()
    {
        var device = new RecordingDevice();
        SliverKey[] keys = Bytes.Keys(1, 3);
        int copied;
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, null, new() { SegmentBytes = 30_000 }))
        {
            await store.PutTogetherAsync(keys, Bytes.For);
            await store.PutSliverAsync(Bytes.Key(2), new byte[20_000]);
            await store.PutSliverAsync(Bytes.Key(3), new byte[20_000]);
            await store.DeleteBlobAsync(Bytes.Blob(2));
            await store.FlushAsync();
            copied = device.Count + 1;
            await store.RewriteAsync(CancellationToken.None);
        }
        string second = LogFormat.SegmentName(2);
        foreach (SliverKey torn in keys)
        {
            MemoryDevice disk = device.After(copied);
            Flip(disk, second, disk.Read(second).AsSpan().IndexOf(Bytes.For(torn)));
            // The second start sees only the records that the first start did not erase.
            for (int start = 0; start < 2; start++)
            {
                await using EmbeddedSliverStore store = await OpenAsync(disk);
                Assert.Equal(keys.Select(Bytes.For), await store.ReadTogetherAsync(keys));
                Assert.Equal((0, start == 0), (store.GetStatistics().DamagedRecords, store.GetStatistics().CutBytes > 0));
            }
        }
    }

    private static ValueTask<EmbeddedSliverStore> OpenAsync(IStorageDevice device) =>
        EmbeddedSliverStore.OpenAsync(device, indexFolder: null);

    private static MemoryDevice Flip(MemoryDevice disk, string name, int offset)
    {
        byte[] bytes = disk.Read(name);
        bytes[offset] ^= (byte)(1 << offset % 7);
        disk.Replace(name, bytes);
        return disk;
    }
}

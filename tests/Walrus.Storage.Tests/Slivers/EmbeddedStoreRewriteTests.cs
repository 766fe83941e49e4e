using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Storage.Tests.Devices;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Disk usage stays proportional to the live data, regardless of how much was stored and deleted before.</summary>
public sealed class EmbeddedStoreRewriteTests
{
    private const int SegmentBytes = 512 << 10;
    private const int Blobs = 30;
    private static readonly EmbeddedStoreOptions Small = new() { SegmentBytes = SegmentBytes, RewriteBytesPerSecond = long.MaxValue };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>
    /// Test data for small blobs at 100, 301 and 1000 shards. Each row has a node's slivers per blob, the sliver length, and the slivers
    /// per put.
    /// </summary>
    public static TheoryData<int, int, int> Shapes => new()
    {
        { 20, 2900, 1 }, { 60, 1200, 2 }, { 20, 2900, 20 }, { 60, 1200, 60 }, { 200, 700, 200 },
    };

    [Theory, Scenario]
    [MemberData(nameof(Shapes))]
    public async Task Disk_usage_stays_bounded_after_waves_of_expiring_blobs(int slivers, int length, int together)
    {
        var disk = new MemoryDevice();
        long stored = 0;
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk, null, Small, Cancel))
        {
            for (int wave = 0; wave < 10; wave++)
            {
                stored += await StoreWaveAsync(store, wave, slivers, length, together);
                await store.DeleteExpiredAsync(new Epoch((uint)wave + 2), Cancel);
                await store.FlushAsync(Cancel);
                await store.RewriteAsync(Cancel);
            }
            SliverStoreStatistics statistics = store.GetStatistics();
            Assert.Equal(10, statistics.Blobs);
            Assert.InRange(statistics.StoredBytes, statistics.LiveBytes, (long)(statistics.LiveBytes * 1.3) + SegmentBytes);
            Assert.InRange(statistics.RewrittenBytes, together == slivers ? 0 : 1, stored / 10);
        }
        // The index was in memory, so reopening rebuilds it from the segments.
        await using EmbeddedSliverStore reopened = await EmbeddedSliverStore.OpenAsync(disk, null, Small, Cancel);
        Assert.Equal(
            (10, 0, 0), (reopened.GetStatistics().Blobs, reopened.GetStatistics().DamagedRecords, reopened.GetStatistics().CutBytes));
        for (int wave = 0; wave < 10; wave++)
        {
            Assert.Equal(new Epoch(100), reopened.FindEnd(BlobOf(wave, 0)));
            for (int i = 0; i < slivers; i++)
                Assert.Equal(
                    PayloadOf(wave, i, length), await Bytes.TakeAsync(reopened.ReadSliverAsync(KeyOf(BlobOf(wave, 0), i), Cancel)));
        }
    }

    [Fact, Scenario]
    public async Task Disk_usage_stays_bounded_without_hole_punching()
    {
        FaultyDevice disk = new(new MemoryDevice(), step => step.Kind == DeviceOperationKind.Punch ? new(DeviceFaultKind.Error) : default);
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk, null, Small, Cancel);
        for (int wave = 0; wave < 10; wave++)
        {
            await StoreWaveAsync(store, wave, slivers: 20, length: 2900, together: 20);
            await store.DeleteExpiredAsync(new Epoch((uint)wave + 2), Cancel);
            await store.FlushAsync(Cancel);
            await store.RewriteAsync(Cancel);
        }

        SliverStoreStatistics statistics = store.GetStatistics();
        Assert.Equal(10, statistics.Blobs);
        Assert.InRange(statistics.StoredBytes, statistics.LiveBytes, (long)(statistics.LiveBytes * 1.3) + SegmentBytes);
    }

    [Fact]
    public async Task Without_hole_punching_one_deleted_sliver_does_not_block_removing_later_segments()
    {
        FaultyDevice disk = new(new MemoryDevice(), step => step.Kind == DeviceOperationKind.Punch ? new(DeviceFaultKind.Error) : default);
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk, null, Small, Cancel);
        BlobId kept = BlobOf(0, 0), gone = BlobOf(0, 1);
        await store.PutSliverAsync(KeyOf(gone, 0), Bytes.Random(0, 1000), Cancel);
        for (int i = 0; i < 6; i++)
            await store.PutSliverAsync(KeyOf(kept, i), Bytes.Random(i, 100_000), Cancel);
        for (int i = 0; i < 40; i++)
        {
            await store.DeleteBlobAsync(gone, Cancel);
            await store.PutSliverAsync(KeyOf(gone, 0), Bytes.Random(i, 100_000), Cancel);
            await store.FlushAsync(Cancel);
        }

        await store.RewriteAsync(Cancel);
        SliverStoreStatistics statistics = store.GetStatistics();
        Assert.InRange(statistics.StoredBytes, statistics.LiveBytes, (long)(statistics.LiveBytes * 1.3) + SegmentBytes);
        for (int i = 0; i < 6; i++)
            Assert.Equal(Bytes.Random(i, 100_000).ToArray(), await Bytes.TakeAsync(store.ReadSliverAsync(KeyOf(kept, i), Cancel)));
    }

    [Fact]
    public async Task Deleting_adjacent_slivers_frees_the_blocks_that_they_share()
    {
        var disk = new MemoryDevice();
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk, null, cancellationToken: Cancel);
        for (int i = 0; i < 400; i++)
            await store.PutSliverAsync(KeyOf(BlobOf(1, 0), i), Bytes.Random(i, 1000), Cancel);
        await store.PutSliverAsync(Bytes.Key(2), Bytes.Of("lives on"), Cancel);
        await store.DeleteBlobAsync(BlobOf(1, 0), Cancel);
        await store.FlushAsync(Cancel);
        Assert.InRange(store.GetStatistics().StoredBytes, 1, 3 * 4096);
        Assert.Equal(Bytes.Of("lives on").ToArray(), await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key(2), Cancel)));
    }

    [Fact, Scenario]
    public async Task A_power_failure_during_a_rewrite_neither_loses_data_nor_restores_deleted_data()
    {
        var device = new RecordingDevice();
        int first;
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, null, Small, Cancel))
        {
            for (int wave = 0; wave < 2; wave++)
                await StoreWaveAsync(store, wave, 10, 2900, together: 2 - wave);
            await store.DeleteExpiredAsync(new Epoch(50), Cancel);
            await store.FlushAsync(Cancel);
            first = device.Count;
            await store.RewriteAsync(Cancel);
            Assert.InRange(store.GetStatistics().RewrittenBytes, 1, long.MaxValue);
        }
        for (int changes = first; changes <= device.Count; changes++)
        {
            await CheckAsync(device.After(changes), $"change {changes}");
            for (int seed = 0; seed < 4; seed++)
                await CheckAsync(device.AfterPowerCut(changes, new Random(seed)), $"power cut at change {changes}, seed {seed}");
        }
    }

    [Fact]
    public async Task A_failed_sync_during_a_rewrite_loses_no_data()
    {
        bool fails = false;
        var device = new FaultyDevice(
            new MemoryDevice(), operation => fails && operation.Kind == DeviceOperationKind.Sync ? new(DeviceFaultKind.Error) : default);
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, null, Small, Cancel);
        for (int wave = 0; wave < 2; wave++)
            await StoreWaveAsync(store, wave, 10, 2900, together: 2 - wave);
        await store.DeleteExpiredAsync(new Epoch(50), Cancel);
        await store.FlushAsync(Cancel);
        fails = true;
        await Assert.ThrowsAsync<StoreUnwritableException>(() => store.RewriteAsync(Cancel));
        await CheckHeldAsync(store, "after the failed sync");
    }

    [Theory]
    [InlineData(1, 1 << 20)]
    [InlineData(400, 1 << 20)]
    [InlineData(4, 20_000)]
    public async Task Deleting_a_blob_frees_space_on_a_full_disk(int slivers, int bytes)
    {
        var disk = new MemoryDevice();
        long size = long.MaxValue;
        DeviceFault Fault(DeviceOperation operation)
        {
            bool isFull = operation.Kind == DeviceOperationKind.Write && size < long.MaxValue && AllocatedOf(disk) >= size;
            return isFull ? new(DeviceFaultKind.NoSpace) : default;
        }

        await using EmbeddedSliverStore store =
            await EmbeddedSliverStore.OpenAsync(new FaultyDevice(disk, Fault), null, cancellationToken: Cancel);
        await store.PutTogetherAsync(Bytes.Keys(1, slivers), _ => Bytes.Random(1, bytes / slivers));
        await store.PutSliverAsync(Bytes.Key(2), Bytes.Of("lives on"), Cancel);
        await store.FlushAsync(Cancel);
        size = AllocatedOf(disk);
        await Assert.ThrowsAsync<StoreUnwritableException>(
            async () => await store.PutSliverAsync(Bytes.Key(3), Bytes.Of("no room"), Cancel));
        Assert.True(await store.DeleteBlobAsync(Bytes.Blob(1), Cancel));
        await store.FlushAsync(Cancel);
        Assert.InRange(store.GetStatistics().StoredBytes, 1, 3 * 4096);
        Assert.Equal(Bytes.Of("lives on").ToArray(), await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key(2), Cancel)));
    }

    [Fact]
    public async Task Deleting_a_shard_frees_space_on_a_full_disk()
    {
        var disk = new MemoryDevice();
        long size = long.MaxValue;
        FaultyDevice device = new(disk, operation =>
            operation.Kind == DeviceOperationKind.Write && size < long.MaxValue && AllocatedOf(disk) >= size
                ? new(DeviceFaultKind.NoSpace)
                : default);
        SliverKey[] keys = [.. from blob in Enumerable.Range(1, 12) from shard in Enumerable.Range(0, 3) select ColumnOf(blob, shard)];
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, null, cancellationToken: Cancel))
        {
            foreach (SliverKey[] bundle in keys.Chunk(3))
                await store.PutTogetherAsync(bundle, static key => Bytes.Random(key.Shard.Value, 20_000));
            await store.FlushAsync(Cancel);
            size = AllocatedOf(disk);

            Assert.Equal(12, await store.DeleteShardAsync(new ShardIndex(1), Cancel));
            await store.FlushAsync(Cancel);
            Assert.InRange(size - AllocatedOf(disk), 12 * 3 * 4096, 12 * 20_000);
        }

        await using EmbeddedSliverStore reopened = await EmbeddedSliverStore.OpenAsync(device, null, cancellationToken: Cancel);
        foreach (SliverKey key in keys)
        {
            byte[]? expected = key.Shard.Value == 1 ? null : Bytes.Random(key.Shard.Value, 20_000);
            Assert.Equal(expected, await Bytes.TakeAsync(reopened.ReadSliverAsync(key, Cancel)));
        }

        static SliverKey ColumnOf(int blob, int shard) => new(Bytes.Blob((byte)blob), new ShardIndex(shard), Axis.Primary);
    }

    private static long AllocatedOf(MemoryDevice disk)
    {
        using IStorageFile segment = disk.Open(LogFormat.SegmentName(1), FileAccess.Read);
        return segment.AllocatedBytes;
    }

    /// <summary>Stores many interleaved blobs that expire together, and one long-lived blob among them.</summary>
    private static async Task<long> StoreWaveAsync(EmbeddedSliverStore store, int wave, int slivers, int length, int together)
    {
        foreach (int[] some in Enumerable.Range(0, slivers).Chunk(together))
        {
            // Write a few slivers of each blob in turn, so that the long-lived blob is scattered.
            await Task.WhenAll(Enumerable.Range(0, Blobs).Select(blob => store.PutTogetherAsync(
                [.. some.Select(i => KeyOf(BlobOf(wave, blob), i))],
                key => PayloadOf(wave + blob * 100, key.Shard.Value * 2 + (int)key.Axis, length)).AsTask()));
        }
        for (int blob = 0; blob < Blobs; blob++)
            await store.SetEndAsync(BlobOf(wave, blob), new Epoch(blob == 0 ? 100 : (uint)wave + 2), Cancel);
        await store.FlushAsync(Cancel);
        return (long)Blobs * slivers * length;
    }

    private static async Task CheckAsync(MemoryDevice disk, string when)
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk, null, Small, Cancel);
        Assert.True(store.GetStatistics().DamagedRecords == 0, $"After {when}: damage.");
        await CheckHeldAsync(store, when);
    }

    private static async Task CheckHeldAsync(EmbeddedSliverStore store, string when)
    {
        Assert.True(store.ListBlobs(null, 10) is [_, _], $"After {when}: {store.GetStatistics().Blobs} blobs.");
        for (int wave = 0; wave < 2; wave++)
        {
            Assert.Equal(new Epoch(100), store.FindEnd(BlobOf(wave, 0)));
            for (int i = 0; i < 10; i++)
            {
                byte[]? read = await Bytes.TakeAsync(store.ReadSliverAsync(KeyOf(BlobOf(wave, 0), i), Cancel));
                Assert.True(
                    read is not null && read.AsSpan().SequenceEqual(PayloadOf(wave, i, 2900)),
                    $"After {when}: sliver {i} of wave {wave} is gone.");
            }
        }
    }

    private static BlobId BlobOf(int wave, int blob)
    {
        byte[] bytes = new byte[Bytes32.Length];
        (bytes[0], bytes[1]) = ((byte)wave, (byte)blob);
        return new BlobId(bytes);
    }

    private static SliverKey KeyOf(BlobId blob, int sliver) => new(blob, new ShardIndex(sliver / 2), (Axis)(sliver % 2));

    private static byte[] PayloadOf(int blob, int sliver, int length) => Bytes.Random(blob * 1000 + sliver, length);
}

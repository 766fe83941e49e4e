using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Deleted data is erased from the disk at the next flush, and never reappears.</summary>
public sealed class EmbeddedStoreReclaimTests
{
    private static readonly EmbeddedStoreOptions Small = new() { SegmentBytes = 2000 };
    private readonly MemoryDevice _disk = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_dead_segment_is_removed_once_the_deletion_is_durable()
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(_disk, null, Small, Cancel);
        for (byte number = 1; number <= 6; number++)
            await store.PutSliverAsync(Bytes.Key(number), Bytes.Random(number, 1400), Cancel);
        Assert.Equal(6, store.GetStatistics().Segments);
        await store.FlushAsync(Cancel);
        for (byte number = 1; number <= 5; number++)
            await store.DeleteBlobAsync(Bytes.Blob(number), Cancel);
        Assert.Equal(6, store.GetStatistics().Segments);
        await store.FlushAsync(Cancel);
        Assert.Equal([LogFormat.SegmentName(6)], _disk.List().Where(name => LogFormat.TryParseName(name, out _)));
    }

    [Fact]
    public async Task A_deleted_blob_is_erased_from_a_segment_that_still_has_live_records()
    {
        byte[] secret = Bytes.Random(1, 700), other = Bytes.Random(2, 700);
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(_disk, null, Small, Cancel);
        await store.PutSliverAsync(Bytes.Key(1), secret, Cancel);
        await store.PutSliverAsync(Bytes.Key(2), other, Cancel);
        await store.DeleteBlobAsync(Bytes.Blob(1), Cancel);
        Assert.True(_disk.Read(LogFormat.SegmentName(1)).AsSpan().IndexOf(secret) >= 0);
        await store.FlushAsync(Cancel);
        Assert.True(_disk.Read(LogFormat.SegmentName(1)).AsSpan().IndexOf(secret) < 0);
        Assert.Equal(other, await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key(2), Cancel)));
    }

    [Fact]
    public async Task A_segment_with_deletion_records_is_kept_until_the_deleted_data_is_durably_erased()
    {
        bool failsSync = false;
        DeviceOperation syncOfFirst = new(DeviceOperationKind.Sync, LogFormat.SegmentName(1));
        FaultyDevice disk = new(_disk, call => failsSync && call == syncOfFirst ? new(DeviceFaultKind.Error) : default);
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk, null, Small, Cancel))
        {
            await store.PutSliverAsync(Bytes.Key(1), Bytes.Random(1, 500), Cancel);
            await store.PutSliverAsync(Bytes.Key(2), Bytes.Random(2, 500), Cancel);
            await store.PutSliverAsync(Bytes.Key(3), Bytes.Random(3, 1500), Cancel);
            await store.FlushAsync(Cancel);
            // This deletion lands in the second segment, whose only entry is deleted next.
            await store.DeleteBlobAsync(Bytes.Blob(1), Cancel);
            await store.PutSliverAsync(Bytes.Key(4), Bytes.Random(4, 1500), Cancel);
            await store.DeleteBlobAsync(Bytes.Blob(3), Cancel);
            failsSync = true;
            await store.FlushAsync(Cancel);
            Assert.Equal(3, store.GetStatistics().Segments);

            failsSync = false;
            await store.RewriteAsync(Cancel);
            Assert.Equal((2, 0), (store.GetStatistics().Segments, store.GetStatistics().RewrittenBytes));
        }
        await using EmbeddedSliverStore reopened = await EmbeddedSliverStore.OpenAsync(_disk, null, Small, Cancel);
        Assert.Equal([Bytes.Blob(2), Bytes.Blob(4)], reopened.ListBlobs(null, 10));
        Assert.Equal((0, 0), (reopened.GetStatistics().DamagedRecords, reopened.GetStatistics().CutBytes));
    }

    [Fact]
    public async Task On_a_real_disk_the_space_of_deleted_blobs_is_freed()
    {
        using var folder = new TemporaryFolder();
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(folder.Path, cancellationToken: Cancel);
        await store.PutSliverAsync(Bytes.Key(1), Bytes.Random(1, 8 << 20), Cancel);
        await store.PutSliverAsync(Bytes.Key(2), Bytes.Random(2, 100), Cancel);
        await store.FlushAsync(Cancel);
        await store.DeleteBlobAsync(Bytes.Blob(1), Cancel);
        await store.FlushAsync(Cancel);
        Assert.Equal(Bytes.Random(2, 100), await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key(2), Cancel)));
        if (OperatingSystem.IsLinux())
            Assert.InRange(store.GetStatistics().StoredBytes, 100, 3 * 4096);
    }
}

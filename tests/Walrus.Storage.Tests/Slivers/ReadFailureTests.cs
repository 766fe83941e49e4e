using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>A failed read never causes the loss of an intact entry.</summary>
public sealed class ReadFailureTests : IDisposable
{
    private const int Blobs = 20, Slivers = 4;

    private static readonly EmbeddedStoreOptions Options = new() { SegmentBytes = 2000 };
    private static readonly string First = LogFormat.SegmentName(1);

    private readonly TemporaryFolder _index = TemporaryFolder.InMemory();
    private readonly MemoryDevice _disk = new();
    private Func<DeviceOperation, DeviceFaultKind> _fault = static _ => DeviceFaultKind.None;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static SliverKey[] AllKeys => [.. Enumerable.Range(0, Blobs).SelectMany(static blob => Bytes.Keys((byte)blob, Slivers))];

    public void Dispose() => _index.Dispose();

    [Theory]
    [InlineData(DeviceFaultKind.Error, true)]
    [InlineData(DeviceFaultKind.Error, false)]
    [InlineData(DeviceFaultKind.BitFlip, false)]
    internal async Task All_slivers_are_readable_after_a_disk_outage(DeviceFaultKind fault, bool failsWrites)
    {
        await using (EmbeddedSliverStore store = await FillAsync())
        {
            _fault = operation => failsWrites || operation.Kind == DeviceOperationKind.Read ? fault : DeviceFaultKind.None;
            foreach (SliverKey key in AllKeys)
                await Assert.ThrowsAsync<StoreUnreachableException>(async () => await store.ReadSliverAsync(key, Cancel));
            await Assert.ThrowsAsync<StoreUnreachableException>(() => new SliverScrub(store).RunAsync((damage, _) => throw damage, Cancel));
            Assert.Contains("cannot be read", store.GetStatistics().Unwritable, StringComparison.Ordinal);
        }

        _fault = static _ => DeviceFaultKind.None;
        await AssertIntactAfterRestartAsync();
    }

    [Fact]
    public async Task A_scrub_during_a_disk_outage_drops_no_entries()
    {
        await using (EmbeddedSliverStore store = await FillAsync())
        {
            _fault = static _ => DeviceFaultKind.Error;
            await Assert.ThrowsAsync<StoreUnreachableException>(() => new SliverScrub(store).RunAsync((damage, _) => throw damage, Cancel));
        }

        _fault = static _ => DeviceFaultKind.None;
        await AssertIntactAfterRestartAsync();
    }

    [Theory]
    [InlineData(DeviceFaultKind.Error)]
    [InlineData(DeviceFaultKind.BitFlip)]
    internal async Task A_read_that_fails_once_is_retried(DeviceFaultKind fault)
    {
        await using EmbeddedSliverStore store = await FillAsync();
        int reads = 0;
        _fault = operation => operation.Kind == DeviceOperationKind.Read && ++reads == 1 ? fault : DeviceFaultKind.None;
        Assert.Equal(Bytes.For(Bytes.Key(0)), await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key(0), Cancel)));
        Assert.Equal(0, store.GetStatistics().DamagedRecords);
    }

    [Fact]
    public async Task Entries_in_temporarily_unreadable_sectors_reappear_after_a_restart()
    {
        await using (EmbeddedSliverStore store = await FillAsync())
        {
            _fault = static operation => operation is { Kind: DeviceOperationKind.Read, Offset: > 0 } ? DeviceFaultKind.Error : default;
            Assert.All(await store.ReadTogetherAsync(AllKeys), Assert.Null);
            Assert.Empty(store.ListSlivers(Bytes.Blob(0)));
            Assert.False(store.ContainsSliver(Bytes.Key(0)));
            _fault = static _ => DeviceFaultKind.None;
            await store.FlushAsync(Cancel);
            await store.RewriteAsync(Cancel);
        }

        await AssertIntactAfterRestartAsync();
    }

    [Fact]
    public async Task A_healed_copy_replaces_an_entry_in_a_bad_sector_and_the_sector_is_freed()
    {
        SliverKey key = Bytes.Key(0);
        await using (EmbeddedSliverStore store = await FillAsync())
        {
            int bad = _disk.Read(First).AsSpan().IndexOf(Bytes.For(key));
            _fault = operation => IsBadRead(operation, bad) ? DeviceFaultKind.Error : default;
            SliverCorruptedException damage =
                await Assert.ThrowsAsync<SliverCorruptedException>(async () => await store.ReadSliverAsync(key, Cancel));
            Assert.Equal((key, 1, null), (damage.Key, store.GetStatistics().DamagedRecords, store.GetStatistics().Unwritable));

            Assert.True(await store.PutSliverAsync(key, Bytes.For(key), Cancel));
            await store.FlushAsync(Cancel);
            Assert.Equal(Bytes.For(key), await Bytes.TakeAsync(store.ReadSliverAsync(key, Cancel)));
            Assert.Equal(-1, _disk.Read(First).AsSpan().IndexOf(Bytes.For(key)));
        }

        _fault = static _ => DeviceFaultKind.None;
        await AssertIntactAfterRestartAsync();
    }

    [Fact]
    public async Task A_rebuild_of_the_index_skips_a_bad_sector()
    {
        await using (EmbeddedSliverStore filled = await EmbeddedSliverStore.OpenAsync(_disk, null, null, Cancel))
        {
            for (byte blob = 0; blob < 5; blob++)
                await filled.PutSliverAsync(Bytes.Key(blob), Bytes.Random(blob, 10_000), Cancel);
        }

        _fault = operation => IsBadRead(operation, bad: 20_220) ? DeviceFaultKind.Error : default;
        await using EmbeddedSliverStore store = await OpenAsync();
        Assert.Equal([Bytes.Blob(0), Bytes.Blob(1), Bytes.Blob(3), Bytes.Blob(4)], store.ListBlobs(null, 10));
    }

    [Fact]
    public async Task An_unreadable_log_tail_is_not_truncated()
    {
        MemoryDevice killed;
        await using (EmbeddedSliverStore filled = await EmbeddedSliverStore.OpenAsync(_disk, null, null, Cancel))
        {
            await filled.PutSliverAsync(Bytes.Key(0), new byte[10_000], Cancel);
            await filled.FlushAsync(Cancel);
            await filled.PutSliverAsync(Bytes.Key(1), new byte[100], Cancel);
            await filled.FlushAsync(Cancel);
            killed = _disk.Copy();
        }

        byte[] before = killed.Read(First);
        FaultyDevice device = new(killed, operation => new(IsBadRead(operation, bad: 10_220) ? DeviceFaultKind.Error : default));
        await Assert.ThrowsAsync<IOException>(async () => await EmbeddedSliverStore.OpenAsync(device, null, null, Cancel));
        Assert.Equal(before, killed.Read(First));
    }

    [Theory]
    [InlineData(DeviceFaultKind.Error)]
    [InlineData(DeviceFaultKind.BitFlip)]
    internal async Task The_rewriter_reports_a_damaged_segment_once(DeviceFaultKind fault)
    {
        FaultyDevice device = new(_disk, operation => new(_fault(operation), 8000));
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, null, new() { SegmentBytes = 100_000 }, Cancel);
        _fault = static operation => operation.Kind == DeviceOperationKind.Punch ? DeviceFaultKind.Error : default;
        foreach ((byte blob, int length) in ((byte, int)[])[(0, 2000), (1, 90_000), (2, 90_000)])
            await store.PutSliverAsync(Bytes.Key(blob), Bytes.Random(blob, length), Cancel);
        await store.DeleteBlobAsync(Bytes.Blob(1), Cancel);
        await store.FlushAsync(Cancel);
        _fault = operation => IsBadRead(operation, bad: 1000) ? fault : default;

        for (int pass = 0; pass < 2; pass++)
            Assert.Equal(fault == DeviceFaultKind.Error, await Record.ExceptionAsync(() => store.RewriteAsync(Cancel)) is IOException);

        Assert.Equal(1, store.GetStatistics().DamagedRecords);
    }

    [Fact]
    public async Task A_failed_erasure_is_retried()
    {
        await using EmbeddedSliverStore store = await FillAsync();
        await store.DeleteBlobAsync(Bytes.Blob(0), Cancel);
        _fault = static operation => operation.Kind == DeviceOperationKind.Read ? DeviceFaultKind.Error : default;
        await store.FlushAsync(Cancel);
        Assert.NotEqual(-1, _disk.Read(First).AsSpan().IndexOf(Bytes.For(Bytes.Key(0))));

        _fault = static _ => DeviceFaultKind.None;
        await store.RewriteAsync(Cancel);
        Assert.Equal(-1, _disk.Read(First).AsSpan().IndexOf(Bytes.For(Bytes.Key(0))));
    }

    private static bool IsBadRead(DeviceOperation operation, long bad) =>
        operation.Kind == DeviceOperationKind.Read && operation.File == First
        && operation.Offset <= bad && bad < operation.Offset + operation.Length;

    private async Task AssertIntactAfterRestartAsync()
    {
        await using EmbeddedSliverStore store = await OpenAsync();
        await store.RewriteAsync(Cancel);
        Assert.Equal(AllKeys.Select(Bytes.For), await store.ReadTogetherAsync(AllKeys));
        Assert.Equal((AllKeys.Length, 0), (store.GetStatistics().Slivers, store.GetStatistics().IndexRebuilds));
    }

    private async Task<EmbeddedSliverStore> FillAsync()
    {
        EmbeddedSliverStore store = await OpenAsync();
        foreach (SliverKey[] blob in AllKeys.Chunk(Slivers))
            await store.PutTogetherAsync(blob, Bytes.For);
        await store.FlushAsync(Cancel);
        return store;
    }

    private ValueTask<EmbeddedSliverStore> OpenAsync() =>
        EmbeddedSliverStore.OpenAsync(new FaultyDevice(_disk, operation => new(_fault(operation), 33)), _index.Path, Options, Cancel);
}

using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Storage.Tests.Slivers;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Disks;

public sealed class MultiDiskStoreConformanceTests : SliverStoreConformance
{
    private protected override async ValueTask<ISliverStore> CreateAsync() =>
        new MultiDiskStore([await new TestDisk().OpenAsync(), await new TestDisk().OpenAsync(), await new TestDisk().OpenAsync()]);
}

public sealed class MultiDiskStoreTests
{
    private const int Blobs = 60, Slivers = 4;

    private static readonly Epoch End = new(7);

    private readonly TestDisk _a = new(), _b = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Blobs_are_spread_over_the_disks_and_each_stays_on_one_disk()
    {
        await using MultiDiskStore store = new([await _a.OpenAsync(), await _b.OpenAsync()]);
        SliverKey[] keys = [.. Numbers().SelectMany(static blob => Bytes.Keys(blob, Slivers))];
        await Parallel.ForEachAsync(keys, Cancel, async (key, token) =>
        {
            // The free space changes between the slivers of a blob.
            _a.Part.Room = 1L << (29 + 2 * (int)key.Axis);
            await store.PutSliverAsync(key, Bytes.For(key), token);
        });

        Assert.InRange(_a.Blobs, 1, Blobs - 1);
        Assert.Equal(Blobs, _a.Blobs + _b.Blobs);
        Memory<byte>[] parts = [.. keys.Select(static _ => new Memory<byte>(new byte[5]))];
        Assert.DoesNotContain(false, await store.ReadPartsAsync(keys, 3, parts, Cancel));
        Assert.Equal(keys.Select(static key => Bytes.For(key)[3..8]), parts.Select(static part => part.ToArray()));
    }

    [Fact]
    public async Task The_store_id_changes_when_a_disk_is_lost_but_not_when_one_is_added_or_reordered()
    {
        await FillAloneAsync(_a);
        DiskRoster adopted = await RosterAsync(before: null, _a);
        Assert.Equal(_a.Part.Store.StoreId, adopted.StoreId);
        DiskRoster grown = await RosterAsync(adopted, _b, _a);
        Assert.Equal(adopted.StoreId, grown.StoreId);
        Assert.NotEqual(adopted.StoreId, (await RosterAsync(grown, _a, new TestDisk())).StoreId);

        static async Task<DiskRoster> RosterAsync(DiskRoster? before, params TestDisk[] disks)
        {
            await using MultiDiskStore store = new(await Task.WhenAll(disks.Select(static disk => disk.OpenAsync())), before);
            return store.Disks.TakeRoster();
        }
    }

    [Fact]
    public async Task A_blob_whose_disk_fills_up_moves_to_another_disk()
    {
        await FillAloneAsync(_a);
        await using MultiDiskStore store = new([await _a.OpenAsync(), await _b.OpenAsync()]);
        _a.Refuse(DeviceOperationKind.Write, DeviceFaultKind.NoSpace);

        Assert.Equal(2, await store.PutTogetherAsync(Bytes.Keys(1, Slivers + 2), Bytes.For));
        Assert.Equal(Bytes.Keys(1, Slivers + 2), _b.Part.Store.ListSlivers(Bytes.Blob(1)));
        Assert.True(_a.Part.IsFull);
        Assert.Null(store.GetStatistics().Unwritable);
        await AssertHeldAsync(store);
    }

    [Fact]
    public async Task Full_disks_refuse_new_blobs_until_there_is_space_again()
    {
        FakeTimeProvider time = new();
        await using MultiDiskStore store = new([await _a.OpenAsync(time: time), await _b.OpenAsync(room: 0)]);
        _a.Refuse(DeviceOperationKind.Write, DeviceFaultKind.NoSpace);
        await Assert.ThrowsAsync<StoreUnwritableException>(() => FillAsync(store));
        Assert.Contains("is full", store.GetStatistics().Unwritable, StringComparison.Ordinal);

        _a.Refuse(DeviceOperationKind.Write, DeviceFaultKind.None);
        time.Advance(DiskStore.RetryPause);
        Assert.Null(store.GetStatistics().Unwritable);
        await FillAsync(store);
        Assert.Equal((Blobs, 0), (_a.Blobs, _b.Blobs));
    }

    [Fact]
    public async Task A_failed_sync_fails_the_flush_and_loses_only_the_unsynced_blobs_on_that_disk()
    {
        const int Synced = Blobs / 2;
        await FillAloneAsync(_a, Synced);
        await using MultiDiskStore store = new([await _a.OpenAsync(), await _b.OpenAsync()]);
        Guid before = store.StoreId;
        _a.Refuse(DeviceOperationKind.Sync, DeviceFaultKind.Error);
        await Assert.ThrowsAsync<StoreUnwritableException>(() => FillAsync(store));

        Assert.NotEqual(before, store.StoreId);
        Assert.Equal(Synced, _a.Blobs);
        await AssertHeldAsync(store, Synced);
        await FillAsync(store);

        // Make syncing fail on the last working disk. That disk must stay readable, but every later flush must fail.
        _b.Refuse(DeviceOperationKind.Sync, DeviceFaultKind.Error);
        await store.PutMetadataAsync(Bytes.Blob(200), new byte[1], Cancel);
        for (int i = 0; i < 2; i++)
            await Assert.ThrowsAsync<StoreUnwritableException>(() => store.FlushAsync(Cancel).AsTask());
        await AssertHeldAsync(store);
    }

    [Theory]
    [InlineData(DeviceFaultKind.None, 0)]
    [InlineData(DeviceFaultKind.ReadOnly, Blobs)]
    internal async Task Blobs_stay_readable_while_their_disk_is_drained(DeviceFaultKind fault, int left)
    {
        await FillAloneAsync(_a);
        _a.Refuse(DeviceOperationKind.Lock, fault);
        await using MultiDiskStore store = new([await _b.OpenAsync(), await _a.OpenAsync(isLeaving: true)]);
        Guid before = store.StoreId;

        Task moving = Task.Run(() => MoveAllAsync(store), Cancel);
        while (!moving.IsCompleted)
            await AssertHeldAsync(store);
        await moving;

        Assert.Equal((before, left), (store.StoreId, _a.Blobs));
        await AssertHeldAsync(Assert.Single(store.Parts));
    }

    [Fact]
    public async Task A_query_is_retried_if_its_blob_moves_to_a_disk_that_was_already_checked()
    {
        await FillAloneAsync(_a);
        await using MultiDiskStore store = new([await _b.OpenAsync(), await _a.OpenAsync(isLeaving: true)]);
        Assert.True(await Task.Run(() => store.Disks.Query(parts => parts.Any(LookThenMove)), Cancel));

        bool LookThenMove(ISliverStore part)
        {
            bool isHeld = part.ContainsMetadata(Bytes.Blob(1));
            Block(MoveAllAsync(store));
            return isHeld;
        }
    }

    [Fact]
    public async Task A_disk_is_not_drained_if_the_other_disks_are_full()
    {
        await FillAloneAsync(_a);
        await using MultiDiskStore store = new([await _b.OpenAsync(room: 0), await _a.OpenAsync(isLeaving: true)]);
        await Assert.ThrowsAsync<StoreUnwritableException>(() => MoveAllAsync(store));
        await AssertHeldAsync(store);
    }

    [Fact]
    public async Task Damaged_slivers_found_during_a_move_are_reported_and_not_copied()
    {
        await FillAloneAsync(_a);
        await using MultiDiskStore store = new([await _b.OpenAsync(), await _a.OpenAsync(isLeaving: true)]);
        HashSet<BlobId> reported = [];
        store.Placement.Damaged += blob => reported.Add(blob);
        int rotten = await store.RotAsync(0.1, seed: 1, Cancel);
        await MoveAllAsync(store);

        Assert.NotEmpty(reported);
        Assert.Equal(Blobs * Slivers - rotten, store.GetStatistics().Slivers);
        Assert.Equal(store.ListBlobs(null, Blobs).Where(blob => store.ListSlivers(blob).Count < Slivers), reported.Order());
    }

    [Fact, Scenario]
    public async Task Duplicates_on_a_reconnected_disk_are_merged_using_the_later_end_epoch()
    {
        await FillAloneAsync(_a);
        DiskRoster without;
        await using (MultiDiskStore alone = new([await _b.OpenAsync()]))
        {
            await alone.PutTogetherAsync(Bytes.Keys(1, Slivers / 2), Bytes.For);
            await alone.SetEndAsync(Bytes.Blob(1), End.Plus(5), Cancel);
            without = alone.Disks.TakeRoster();
        }

        await using MultiDiskStore store = new([await _a.OpenAsync(), await _b.OpenAsync()], without);
        Assert.Equal(End.Plus(5), store.FindEnd(Bytes.Blob(1)));
        Assert.Equal(Bytes.Keys(1, Slivers), store.ListSlivers(Bytes.Blob(1)));
        await MoveAllAsync(store);

        Assert.Equal((Blobs - 1, 1), (_a.Blobs, _b.Blobs));
        Assert.Equal(End.Plus(5), store.FindEnd(Bytes.Blob(1)));
        Assert.Empty(store.Disks.TakeRoster().WithDuplicates);
        await AssertHeldAsync(store);
    }

    [Fact]
    public async Task A_recovered_copy_is_preferred_to_a_damaged_copy_on_a_reconnected_disk()
    {
        await FillAloneAsync(_a);
        await FillAloneAsync(_b);
        DiskRoster without = new(Guid.Empty, [_b.Part.Store.StoreId], []);
        await using MultiDiskStore store = new([await _a.OpenAsync(), await _b.OpenAsync()], without);
        await ((IBitRot)_a.Part.Store).RotAsync(rate: 1, seed: 1, Cancel);
        await store.SetEndAsync(Bytes.Blob(1), End.Plus(1), Cancel);
        await AssertHeldAsync(store);
    }

    [Fact]
    public async Task An_unreadable_disk_is_taken_out_of_service_without_losing_its_blobs()
    {
        await FillAloneAsync(_a);
        await using (MultiDiskStore store = new([await _a.OpenAsync(), await _b.OpenAsync()]))
        {
            _a.Refuse(DeviceOperationKind.Read, DeviceFaultKind.Error);
            await Assert.ThrowsAsync<StoreUnreachableException>(async () => await store.ReadSliverAsync(Bytes.Key(1), Cancel));
            Assert.Equal([_b.Part], store.Disks.InService);
        }

        _a.Refuse(DeviceOperationKind.Read, DeviceFaultKind.None);
        await using MultiDiskStore restarted = new([await _a.OpenAsync(), await _b.OpenAsync()]);
        await AssertHeldAsync(restarted);
    }

    [Fact]
    public async Task Moving_a_blob_replaces_a_damaged_duplicate_on_the_target_disk()
    {
        await FillAloneAsync(_a);
        await FillAloneAsync(_b);
        await using MultiDiskStore store = new([await _a.OpenAsync(isLeaving: true), await _b.OpenAsync()]);
        await ((IBitRot)_b.Part.Store).RotAsync(rate: 0.5, seed: 1, Cancel);
        await MoveAllAsync(store);
        await AssertHeldAsync(Assert.Single(store.Parts));
    }

    [Fact]
    public async Task Moving_a_blob_keeps_an_original_that_could_not_be_read()
    {
        await FillAloneAsync(_a, count: 1);
        await using MultiDiskStore store = new([await _a.OpenAsync(isLeaving: true), await _b.OpenAsync()]);
        _a.BadOffset = _a.Device.Read(LogFormat.SegmentName(1)).AsSpan().IndexOf(Bytes.For(Bytes.Key(1)));
        await Assert.ThrowsAsync<StoreUnreachableException>(() => MoveAllAsync(store));
        Assert.Equal(Slivers, _a.Part.Store.GetStatistics().Slivers);

        await store.PutSliverAsync(Bytes.Key(1), Bytes.For(Bytes.Key(1)), Cancel);
        _a.BadOffset = null;
        await MoveAllAsync(store);
        await AssertHeldAsync(Assert.Single(store.Parts), count: 1);
    }

    [Fact, Scenario]
    public async Task Draining_a_disk_whose_index_was_emptied_still_moves_its_blobs()
    {
        using TemporaryFolder index = TemporaryFolder.InMemory();
        await using (EmbeddedSliverStore filled = await EmbeddedSliverStore.OpenAsync(_a.Device, index.Path, null, Cancel))
            await FillAsync(filled);
        IndexEdits.Empty(index.Path);
        await using MultiDiskStore store = new([await _a.OpenAsync(isLeaving: true, indexFolder: index.Path), await _b.OpenAsync()]);
        await MoveAllAsync(store);
        await AssertHeldAsync(Assert.Single(store.Parts));
    }

    [Fact, Scenario]
    public async Task A_segment_that_cannot_be_opened_delays_only_the_move_of_its_own_blobs()
    {
        using TemporaryFolder index = new();
        EmbeddedStoreOptions small = new() { SegmentBytes = 2000 };
        await using (EmbeddedSliverStore filled = await EmbeddedSliverStore.OpenAsync(_a.Device, index.Path, small, Cancel))
            await FillAsync(filled);
        await using MultiDiskStore store = new([await _a.OpenAsync(isLeaving: true, indexFolder: index.Path), await _b.OpenAsync()]);
        _a.UnopenableFile = LogFormat.SegmentName(2);
        await Assert.ThrowsAsync<StoreUnreachableException>(() => MoveAllAsync(store));
        Assert.InRange(_a.Blobs, 1, 10);

        _a.UnopenableFile = null;
        await MoveAllAsync(store);
        await AssertHeldAsync(Assert.Single(store.Parts));
    }

    /// <summary>Simulates the worst case, in which the old disk keeps every deletion and the new disk loses all unsynced data.</summary>
    [Fact, Scenario]
    public async Task A_power_failure_at_any_step_of_a_move_loses_nothing()
    {
        const int few = 3;
        await FillAloneAsync(_a, few);
        ConcurrentQueue<(TestDisk Old, TestDisk New)> crashes = [];
        await using (MultiDiskStore store = new([await _a.OpenAsync(isLeaving: true), await _b.OpenAsync()]))
        {
            _a.Fault = _b.Fault = _ =>
            {
                crashes.Enqueue((new TestDisk(_a.Device.Copy()), new TestDisk(_b.Synced.Copy())));
                return DeviceFaultKind.None;
            };
            await store.PutTogetherAsync(Bytes.Keys(2, Slivers + 1), Bytes.For);
            await MoveAllAsync(store);
        }

        Assert.InRange(crashes.Count, 4 * few, int.MaxValue);
        foreach ((TestDisk old, TestDisk fresh) in crashes)
        {
            await using MultiDiskStore store = new([await old.OpenAsync(isLeaving: true), await fresh.OpenAsync()]);
            await AssertHeldAsync(store, few);
            await MoveAllAsync(store);
            await AssertHeldAsync(fresh.Part.Store, few);
        }
    }

    private static void Block(Task task) => task.GetAwaiter().GetResult();

    private static IEnumerable<byte> Numbers(int count = Blobs) => Enumerable.Range(1, count).Select(static number => (byte)number);

    private static async Task FillAloneAsync(TestDisk disk, int count = Blobs)
    {
        await using ISliverStore store = (await disk.OpenAsync()).Store;
        await FillAsync(store, count);
    }

    private static async Task FillAsync(ISliverStore store, int count = Blobs)
    {
        foreach (byte blob in Numbers(count))
        {
            await store.PutTogetherAsync(Bytes.Keys(blob, Slivers), Bytes.For, metadata: [blob]);
            await store.SetEndAsync(Bytes.Blob(blob), End, Cancel);
        }

        await store.FlushAsync(Cancel);
    }

    private static async Task MoveAllAsync(MultiDiskStore store)
    {
        for (int steps = 0; await store.Mover.StepAsync(Cancel); steps++)
            Assert.InRange(steps, 0, 10);
    }

    private static async Task AssertHeldAsync(ISliverStore store, int count = Blobs)
    {
        foreach (byte blob in Numbers(count))
        {
            SliverKey[] keys = Bytes.Keys(blob, Slivers);
            Assert.Equal(keys.Select(Bytes.For), await store.ReadTogetherAsync(keys));
            Assert.Equal(new[] { blob }, await Bytes.TakeAsync(store.ReadMetadataAsync(Bytes.Blob(blob), Cancel)));
            Assert.True(store.FindEnd(Bytes.Blob(blob)) >= End);
        }
    }
}

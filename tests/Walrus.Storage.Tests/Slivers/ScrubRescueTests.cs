using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Storage.Tests.Devices;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Tests that a scrub preserves every sliver that is still readable, and does not need another node to do so.</summary>
public sealed class ScrubRescueTests
{
    private const int FirstPart = LogFormat.HeaderLength + LogRecordHeader.Length;

    private static readonly string First = LogFormat.SegmentName(1);
    private static readonly SliverKey[] Keys = Bytes.Keys(1, 5);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact, Scenario]
    public async Task A_flipped_bit_in_the_header_of_a_bundle_or_a_part_loses_nothing()
    {
        for (int offset = LogFormat.HeaderLength; offset < FirstPart + LogRecords.PartHeaderLength; offset++)
        {
            MemoryDevice disk = new();
            await using (EmbeddedSliverStore store = await FillAsync(disk))
            {
                await FlipAsync(disk, offset);

                await ScrubAsync(store);

                Assert.Equal(offset < FirstPart ? 3 : 1, store.GetStatistics().DamagedRecords);
                Assert.Equal(Keys.Select(Bytes.For), await store.ReadTogetherAsync(Keys));
                Assert.Equal(0, (await ScrubAsync(store)).Damaged);
            }

            await AssertRebuiltIndexHasAllAsync(disk);
        }
    }

    [Fact]
    public async Task A_bundle_with_a_damaged_header_stays_readable_on_a_full_disk()
    {
        MemoryDevice disk = new();
        DeviceFaultKind onWrite = DeviceFaultKind.None;
        await using EmbeddedSliverStore store =
            await FillAsync(new FaultyDevice(disk, call => new(call.Kind == DeviceOperationKind.Write ? onWrite : DeviceFaultKind.None)));
        await FlipAsync(disk, LogFormat.HeaderLength + 20);
        onWrite = DeviceFaultKind.NoSpace;

        await Assert.ThrowsAsync<StoreUnreachableException>(() => ScrubAsync(store));

        Assert.Equal(Keys.Select(Bytes.For), await store.ReadTogetherAsync(Keys));
    }

    [Theory]
    [InlineData(LogFormat.HeaderLength, 200)]
    [InlineData(FirstPart + LogRecords.PartHeaderLength, 8)]
    public async Task A_lost_write_that_the_page_cache_still_has_is_written_again(int offset, int length)
    {
        ForgetfulDevice disk = new();
        await using (EmbeddedSliverStore store = await FillAsync(disk))
        {
            disk.Lose(First, offset, new byte[length]);

            Assert.InRange((await ScrubAsync(store)).Damaged, 1, 3);
        }

        await AssertRebuiltIndexHasAllAsync(disk.Reboot());
    }

    private static async Task AssertRebuiltIndexHasAllAsync(MemoryDevice disk)
    {
        await using EmbeddedSliverStore rebuilt = await EmbeddedSliverStore.OpenAsync(disk, null, cancellationToken: Cancel);
        Assert.Equal(Keys.Select(Bytes.For), await rebuilt.ReadTogetherAsync(Keys));
    }

    private static Task<ScrubReport> ScrubAsync(EmbeddedSliverStore store) =>
        new SliverScrub(store, new() { BytesPerSecond = long.MaxValue }).RunAsync((damage, _) => throw damage, Cancel);

    private static async Task FlipAsync(MemoryDevice disk, int offset)
    {
        using IStorageFile segment = disk.Open(First, FileAccess.ReadWrite);
        await segment.WriteAsync(offset, [new[] { (byte)(disk.Read(First)[offset] ^ 1) }]);
    }

    private static async Task<EmbeddedSliverStore> FillAsync(IStorageDevice device)
    {
        EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, null, cancellationToken: Cancel);
        await store.PutTogetherAsync(Keys[..3], Bytes.For);
        await store.PutTogetherAsync(Keys[3..], Bytes.For);
        await store.FlushAsync(Cancel);
        return store;
    }
}

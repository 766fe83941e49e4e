using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Checks that the scrub of an embedded store reads sequentially, and still detects completely destroyed records.</summary>
public sealed class DiskOrderScrubTests
{
    private const int Blobs = 40, SliversPerBlob = 4;

    private static readonly ScrubOptions Uncapped = new() { BytesPerSecond = long.MaxValue };
    private static readonly EmbeddedStoreOptions SmallSegments = new() { SegmentBytes = 4 << 10 };
    private static readonly string Second = LogFormat.SegmentName(2);

    private readonly MemoryDevice _disk = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory, Scenario]
    [InlineData(300)]
    [InlineData(40_000)]
    [InlineData(2_500_000)]
    public async Task The_scrub_reaches_most_of_the_sequential_speed_of_a_hard_disk(int sliverBytes)
    {
        HardDisk disk = new();
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk.Mount(), null, cancellationToken: Cancel);
        byte[] payload = Bytes.Random(1, sliverBytes);
        int blobs = 10_000_000 / SliversPerBlob / sliverBytes;
        for (int blob = 0; blob < blobs; blob++)
            await store.PutTogetherAsync([.. EmbeddedStoreWriter.Keys(blob)], _ => payload);
        await store.FlushAsync(Cancel);
        disk.Reset();
        long lookups = store.IndexReads;

        ScrubReport report = await new SliverScrub(store, Uncapped).RunAsync((damage, _) => throw damage, Cancel);

        Assert.Equal(new ScrubReport(blobs * SliversPerBlob, store.GetStatistics().LiveBytes, 0), report);
        Assert.Equal((1, lookups), (disk.Usage.Seeks, store.IndexReads));
        double share = report.Bytes / disk.Usage.Elapsed.TotalSeconds / HardDisk.BytesPerSecond;
        Assert.InRange(share, 0.7, 1);
        TestContext.Current.TestOutputHelper!.WriteLine($"{share:P1} of the sequential speed");
    }

    [Fact]
    public async Task The_scrub_needs_no_index_lookups_after_deletions_and_renewals()
    {
        await using EmbeddedSliverStore store = await FillAsync(_disk);
        await store.DeleteBlobAsync(Bytes.Blob(3), Cancel);
        await store.DeleteShardAsync(new ShardIndex(0), Cancel);
        await store.SetEndAsync(Bytes.Blob(5), new Epoch(20), Cancel);
        await store.FlushAsync(Cancel);
        long lookups = store.IndexReads;

        Assert.Empty(await ScrubAsync(store));
        Assert.Equal(lookups, store.IndexReads);
    }

    [Fact]
    public async Task The_scrub_skips_deleted_records_that_are_not_yet_erased()
    {
        await using EmbeddedSliverStore store = await FillAsync(_disk);
        await store.DeleteBlobAsync(Bytes.Blob(3), Cancel);

        ScrubReport report = await new SliverScrub(store, Uncapped).RunAsync((damage, _) => throw damage, Cancel);
        Assert.Equal((Blobs - 1) * SliversPerBlob, report.Entries);
    }

    [Theory]
    [InlineData("zeroed")]
    [InlineData("overwritten")]
    [InlineData("truncated")]
    [InlineData("unreadable")]
    public async Task The_scrub_reports_every_sliver_in_a_destroyed_range(string fault)
    {
        const int From = 1000, Length = 1500;
        bool hasBadSector = false;
        await using EmbeddedSliverStore store = await FillAsync(new FaultyDevice(_disk, call =>
            hasBadSector && call.Kind == DeviceOperationKind.Read && call.File == Second
            && call.Offset < From + Length && call.Offset + call.Length > From ? throw new IOException("Bad sector.") : default));
        using IStorageFile segment = _disk.Open(Second, FileAccess.ReadWrite);
        if (fault == "truncated")
            segment.Truncate(From);
        else if (fault == "unreadable")
            hasBadSector = true;
        else
            await segment.WriteAsync(From, [fault == "zeroed" ? new byte[Length] : Bytes.Random(2, Length)]);

        List<SliverKey> reported = await ScrubAsync(store);

        Assert.InRange(reported.Count, 10, 40);
        foreach (SliverKey key in Enumerable.Range(0, Blobs).SelectMany(blob => Bytes.Keys((byte)blob, SliversPerBlob)))
            Assert.Equal(reported.Contains(key) ? null : Bytes.For(key), await Bytes.TakeAsync(store.ReadSliverAsync(key, Cancel)));
    }

    [Fact]
    public async Task The_scrub_rewrites_a_damaged_segment_header()
    {
        await using EmbeddedSliverStore store = await FillAsync(_disk);
        byte[] whole = _disk.Read(Second);
        using (IStorageFile segment = _disk.Open(Second, FileAccess.ReadWrite))
            await segment.WriteAsync(20, [Bytes.Of("rot")]);

        Assert.Empty(await ScrubAsync(store));
        Assert.Equal(whole, _disk.Read(Second));
    }

    [Fact, Scenario]
    public async Task The_scrub_resumes_after_its_process_is_killed()
    {
        using TemporaryFolder folder = new();
        await (await FillAsync(new LocalDevice(folder.Path))).DisposeAsync();
        await using (SecondProcess scrubbing = SecondProcess.StartScrubbing(folder.Path))
            Assert.Equal("reading segment 3", await scrubbing.ReadAsync(Cancel));

        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(folder.Path, cancellationToken: Cancel);
        IScrubWalk walk = SliverScrub.WalkOf(store);
        ScrubPass pass = (await walk.LoadAsync(Cancel)).Pass!;
        Assert.Equal(2u, pass.Segment);
        while (!pass.IsComplete)
            pass = await walk.StepAsync(pass, ScrubbingProcess.ExpectNoDamage, Cancel);
        Assert.Equal(Blobs * SliversPerBlob, pass.Totals.Entries);

        await store.DropAllAsync(Cancel);
        Assert.Null((await walk.LoadAsync(Cancel)).Pass);
    }

    private static async Task<List<SliverKey>> ScrubAsync(EmbeddedSliverStore store)
    {
        List<SliverKey> reported = [];
        await new SliverScrub(store, Uncapped).RunAsync((damage, _) =>
        {
            reported.Add(damage.Key!.Value);
            return ValueTask.CompletedTask;
        }, Cancel);
        return reported;
    }

    private static async Task<EmbeddedSliverStore> FillAsync(IStorageDevice device)
    {
        EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, null, SmallSegments, Cancel);
        for (byte blob = 0; blob < Blobs; blob++)
        {
            await store.PutTogetherAsync(Bytes.Keys(blob, SliversPerBlob), Bytes.For);
            await store.SetEndAsync(Bytes.Blob(blob), new Epoch(10), Cancel);
        }

        await store.FlushAsync(Cancel);
        return store;
    }
}

/// <summary>A second process that scrubs two segments, and hangs in the third.</summary>
internal static class ScrubbingProcess
{
    public static readonly ScrubCallbacks ExpectNoDamage = new((_, _) => ValueTask.CompletedTask, (damage, _) => throw damage);

    public static async Task RunAsync(string folder)
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(folder);
        IScrubWalk walk = SliverScrub.WalkOf(store);
        ScrubPass pass = new();
        while (pass.Segment < 2)
        {
            pass = await walk.StepAsync(pass, ExpectNoDamage, CancellationToken.None);
            await walk.SaveAsync(new ScrubCursor { Pass = pass });
        }

        await walk.StepAsync(pass, ExpectNoDamage with { OnRead = (_, _) => HangAsync() }, CancellationToken.None);
    }

    private static async ValueTask HangAsync()
    {
        Console.WriteLine("reading segment 3");
        await Console.In.ReadLineAsync();
    }
}

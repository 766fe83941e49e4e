using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>The number of open files and the cost of startup and statistics do not grow with the number of segments.</summary>
public sealed class ManySegmentsTests : IDisposable
{
    private static readonly EmbeddedStoreOptions OneRecordEach = new() { SegmentBytes = 256 };

    private readonly TemporaryFolder _folder = new();
    private readonly MemoryDevice _disk = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact, Scenario, LinuxOnly]
    public Task The_stores_of_a_process_share_one_limit_of_open_files() => AssertWorksAsync(stores: 4, segments: 300, openFiles: 700);

    [Fact, LinuxOnly, Suite(Suite.Scale)]
    public Task Fifty_thousand_segments_work_with_4096_open_files() => AssertWorksAsync(stores: 1, segments: 50_000, openFiles: 4096);

    [Theory, Scenario]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Startup_and_statistics_cost_the_same_with_ten_times_as_many_segments(bool isKilled) =>
        Assert.Equal(await CountStartAsync(segments: 100, isKilled), await CountStartAsync(segments: 1000, isKilled));

    [Fact]
    public async Task The_reported_size_stays_accurate_across_writes_deletions_and_restarts()
    {
        for (int start = 0; start < 3; start++)
        {
            await using EmbeddedSliverStore store = await OpenAsync(_disk, "index", new() { SegmentBytes = 70_000 });
            Assert.Equal(Measure(), store.GetStatistics().StoredBytes);
            for (int i = 0; i < 60; i++)
                await store.PutSliverAsync(KeyOf(start * 60 + i), Bytes.Random(i, 20_000), Cancel);
            for (int i = start; i < 30; i += 3)
                await store.DeleteBlobAsync(KeyOf(i).Blob, Cancel);
            await store.FlushAsync(Cancel);
            Assert.Equal(Measure(), store.GetStatistics().StoredBytes);
        }

        long Measure() => _disk.List().Where(name => LogFormat.TryParseName(name, out _)).Sum(name =>
        {
            using IStorageFile file = _disk.Open(name, FileAccess.Read);
            return file.AllocatedBytes;
        });
    }

    [Fact]
    public async Task A_segment_that_cannot_be_opened_is_not_treated_as_damaged()
    {
        await using (EmbeddedSliverStore filled = await OpenAsync(_disk, "index"))
            await FillAsync(filled, 0, 20);
        bool isExhausted = false;
        FaultyDevice device = new(_disk, call =>
            isExhausted && call.Kind == DeviceOperationKind.Open ? throw new IOException("Too many open files", 24) : default);
        await using EmbeddedSliverStore store = await OpenAsync(device, "index");

        isExhausted = true;
        await Assert.ThrowsAsync<StoreUnreachableException>(async () => await store.ReadSliverAsync(KeyOf(0), Cancel));
        await Assert.ThrowsAsync<StoreUnreachableException>(() => new SliverScrub(store).RunAsync((damage, _) => throw damage, Cancel));

        isExhausted = false;
        Assert.Equal(PayloadOf(0), await Bytes.TakeAsync(store.ReadSliverAsync(KeyOf(0), Cancel)));
    }

    [Theory]
    [InlineData(13, 0)]
    [InlineData(117, 1)]
    public async Task The_scrub_skips_a_segment_if_access_is_denied_but_drops_it_if_its_inode_is_corrupt(int errno, int damaged)
    {
        await using (EmbeddedSliverStore filled = await OpenAsync(_disk, "index"))
            await FillAsync(filled, 0, 20);
        FaultyDevice device = new(_disk, call =>
            call.Kind == DeviceOperationKind.Open && call.File == LogFormat.SegmentName(2) ? throw new IOException("No.", errno) : default);
        await using EmbeddedSliverStore store = await OpenAsync(device, "index");

        ScrubCallbacks quiet = new((_, _) => ValueTask.CompletedTask, (_, _) => ValueTask.CompletedTask);
        ScrubPass pass = new();
        while (!pass.IsComplete)
            pass = await SliverScrub.WalkOf(store).StepAsync(pass, quiet, Cancel);

        Assert.Equal(new ScrubReport(19 + damaged, 1900, damaged), pass.Totals);
        Assert.Equal(damaged == 0, pass.Skipped is not null);
    }

    [Fact]
    public async Task A_missing_segment_is_reported_as_data_loss()
    {
        StoreMark mark;
        await using (EmbeddedSliverStore filled = await OpenAsync(_disk, "index"))
        {
            await FillAsync(filled, 0, 20);
            mark = ((IDiskStore)filled).Mark;
        }

        _disk.Delete(LogFormat.SegmentName(2));
        await using EmbeddedSliverStore store = await OpenAsync(_disk, "index");
        Assert.Equal(StoreContinuity.Lost, ((IDiskStore)store).CompareWith(mark));
    }

    /// <summary>Runs in a second process. Writes, reopens, reads, deletes and scrubs each store, and ends with all of them open.</summary>
    internal static async Task UseAsync(string folder, int stores, int segments)
    {
        string path = Path.Combine(folder, $"{stores}");
        await using (EmbeddedSliverStore filled = await EmbeddedSliverStore.OpenAsync(path, OneRecordEach))
            await FillAsync(filled, 0, segments);
        await (await EmbeddedSliverStore.OpenAsync(path, OneRecordEach)).DisposeAsync();
        Directory.Delete(Path.Combine(path, "index"), recursive: true);

        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(path, OneRecordEach);
        Assert.InRange(store.GetStatistics().Segments, segments, segments + 1);
        await Parallel.ForAsync(0, segments, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (i, token) =>
            Assert.Equal(PayloadOf(i), await Bytes.TakeAsync(store.ReadSliverAsync(KeyOf(i), token))));
        await store.DeleteBlobAsync(KeyOf(0).Blob);
        await store.FlushAsync();
        SliverScrub scrub = new(store, new ScrubOptions { BytesPerSecond = long.MaxValue });
        Assert.Equal(segments - 1, (await scrub.RunAsync((damage, _) => throw damage, CancellationToken.None)).Entries);
        if (stores > 1)
            await UseAsync(folder, stores - 1, segments);
        else
            Console.WriteLine("done");
    }

    private async Task AssertWorksAsync(int stores, int segments, int openFiles)
    {
        await using SecondProcess limited = SecondProcess.StartWithFewFiles(_folder.Path, stores, segments, openFiles);
        Assert.Equal("done", await limited.ReadAsync(Cancel));
    }

    /// <summary>Counts the distinct files that are accessed. Other tests share the handle cache, so a file may be opened twice.</summary>
    private async Task<int> CountStartAsync(int segments, bool isKilled)
    {
        MemoryDevice disk = new();
        await using (EmbeddedSliverStore filled = await OpenAsync(disk, $"clean-{segments}"))
            await FillAsync(filled, 0, segments);
        await using (EmbeddedSliverStore running = await OpenAsync(disk, $"clean-{segments}"))
        {
            await FillAsync(running, segments, 5);
            await FillAsync(running, segments + 5, 15);
            TemporaryFolder.Copy(Path.Combine(_folder.Path, $"clean-{segments}"), Path.Combine(_folder.Path, $"killed-{segments}"));
            disk = isKilled ? disk.Copy() : disk;
        }

        HashSet<string> touched = [];
        FaultyDevice counting = new(disk, call =>
        {
            touched.Add(call.File);
            return default;
        });
        await using EmbeddedSliverStore store = await OpenAsync(counting, $"{(isKilled ? "killed" : "clean")}-{segments}");
        await store.RewriteAsync(Cancel);
        Assert.Equal(segments + 20, store.GetStatistics().Slivers);
        return touched.Count;
    }

    private ValueTask<EmbeddedSliverStore> OpenAsync(IStorageDevice device, string index, EmbeddedStoreOptions? options = null) =>
        EmbeddedSliverStore.OpenAsync(device, Path.Combine(_folder.Path, index), options ?? OneRecordEach, Cancel);

    private static async Task FillAsync(EmbeddedSliverStore store, int first, int count)
    {
        foreach (int[] batch in Enumerable.Range(first, count).Chunk(50))
        {
            foreach (int i in batch)
                await store.PutSliverAsync(KeyOf(i), PayloadOf(i));
            await store.FlushAsync();
        }
    }

    private static SliverKey KeyOf(int i) => new(EmbeddedStoreWriter.BlobOf(i), new ShardIndex(0), Axis.Primary);

    private static byte[] PayloadOf(int i) => Bytes.Random(i, 100);
}

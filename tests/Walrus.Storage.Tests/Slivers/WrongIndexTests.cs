using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>When the index and the log disagree, the index is rebuilt and no live data is erased.</summary>
[Scenario]
public sealed class WrongIndexTests : IDisposable
{
    private const int Slivers = 4;

    private static readonly EmbeddedStoreOptions SmallSegments = new() { SegmentBytes = 2000 };
    private static readonly string First = LogFormat.SegmentName(1);

    private readonly TemporaryFolder _index = TemporaryFolder.InMemory();
    private readonly MemoryDevice _disk = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _index.Dispose();

    [Fact]
    public async Task An_emptied_index_is_rebuilt_without_erasing_data()
    {
        await FillAsync(_disk, 0..20, SmallSegments);
        IndexEdits.Empty(_index.Path);

        await using EmbeddedSliverStore store = await OpenAsync(_disk, SmallSegments);
        Assert.Equal(0, store.GetStatistics().Blobs);
        await store.PutTogetherAsync(Bytes.Keys(99, Slivers), Bytes.For);
        await store.DeleteBlobAsync(Bytes.Blob(99), Cancel);
        await store.FlushAsync(Cancel);
        await store.RewriteAsync(Cancel);

        await AssertHoldsAsync(store, 0..20, rebuilds: 1);
    }

    [Fact]
    public async Task The_scrub_finds_records_that_the_index_has_lost_in_the_open_segment()
    {
        await FillAsync(_disk, 0..5);
        IndexEdits.Empty(_index.Path);

        await using EmbeddedSliverStore store = await OpenAsync(_disk);
        await new SliverScrub(store).RunAsync((damage, _) => throw damage, Cancel);
        await store.RewriteAsync(Cancel);

        await AssertHoldsAsync(store, 0..5, rebuilds: 1);
    }

    [Fact]
    public async Task Deleting_a_blob_whose_rows_point_at_another_blob_keeps_the_other_blob_intact()
    {
        await using (EmbeddedSliverStore filled = await OpenAsync(_disk))
        {
            await filled.PutTogetherAsync(Bytes.Keys(0, Slivers), Bytes.For);
            await filled.PutTogetherAsync(Bytes.Keys(1, Slivers), Bytes.For);
        }

        IndexEdits.Edit(_index.Path, static index =>
        {
            using IndexValue rows = index.Get(IndexLayout.Rows(Bytes.Blob(0), new byte[IndexLayout.KeyLengthMax]));
            index.Put(IndexLayout.Rows(Bytes.Blob(1), new byte[IndexLayout.KeyLengthMax]), rows.Bytes);
        });

        await using EmbeddedSliverStore store = await OpenAsync(_disk);
        await store.DeleteBlobAsync(Bytes.Blob(1), Cancel);
        await store.FlushAsync(Cancel);
        await store.RewriteAsync(Cancel);

        await AssertHoldsAsync(store, 0..1, rebuilds: 1);
        Assert.Equal(-1, _disk.Read(First).AsSpan().IndexOf(Bytes.For(Bytes.Key(1))));
    }

    [Fact]
    public async Task Reading_with_an_incorrect_index_row_deletes_nothing()
    {
        await FillAsync(_disk, 0..2);
        IndexEdits.Edit(_index.Path, static index =>
        {
            using IndexValue rows = index.Get(IndexLayout.Rows(Bytes.Blob(0), new byte[IndexLayout.KeyLengthMax]));
            index.Put(IndexLayout.Rows(Bytes.Blob(1), new byte[IndexLayout.KeyLengthMax]), rows.Bytes);
        });

        await using EmbeddedSliverStore store = await OpenAsync(_disk);
        Assert.All(await store.ReadTogetherAsync(Bytes.Keys(1, Slivers)), Assert.Null);
        await store.FlushAsync(Cancel);
        await ((ILocalStore)store).VerifyIndexAsync(Cancel);

        await AssertHoldsAsync(store, 0..2, rebuilds: 1);
    }

    [Fact]
    public async Task A_deletion_does_not_erase_records_that_were_stored_after_it()
    {
        LogPoint deletion;
        await using (EmbeddedSliverStore filled = await OpenAsync(_disk))
        {
            await filled.PutSliverAsync(Bytes.Key(0), Bytes.Of("first"), Cancel);
            deletion = new LogPoint(1, (uint)_disk.Read(First).Length);
            await filled.DeleteBlobAsync(Bytes.Blob(0), Cancel);
            await PutAsync(filled, 0..1);
        }

        NominateAsGarbage(deletion, static rows => IndexRow.ToGarbage(Bytes.Blob(0), rows, default)[0].Range);

        await using EmbeddedSliverStore store = await OpenAsync(_disk);
        await AssertHoldsAsync(store, 0..1, rebuilds: 0);
    }

    [Fact]
    public async Task The_header_of_a_bundle_with_live_parts_is_not_erased()
    {
        await FillAsync(_disk, 0..1);
        byte[] before = _disk.Read(First);
        NominateAsGarbage(new LogPoint(1, (uint)before.Length - LogRecordHeader.Length), static rows => rows[0].Location.BundleHeader);

        await using EmbeddedSliverStore store = await OpenAsync(_disk);
        Assert.Equal(before, _disk.Read(First));
    }

    [Fact]
    public async Task A_segment_that_reads_as_zeros_is_not_removed()
    {
        await FillAsync(_disk, 0..20, SmallSegments);
        IndexEdits.Empty(_index.Path);

        await using EmbeddedSliverStore store = await OpenAsync(_disk, SmallSegments);
        using (IStorageFile segment = _disk.Open(First, FileAccess.ReadWrite))
            segment.TryPunch(0, segment.Length);
        await store.RewriteAsync(Cancel);

        Assert.Contains(First, _disk.List());
    }

    [Fact]
    public async Task The_index_is_rebuilt_for_an_older_copy_of_a_closed_segment()
    {
        await FillAsync(_disk, 0..1, SmallSegments);
        byte[] older = _disk.Read(First);
        await FillAsync(_disk, 1..6, SmallSegments);
        _disk.Replace(First, older);

        await using EmbeddedSliverStore store = await OpenAsync(_disk, SmallSegments);
        Assert.False(store.ContainsSliver(Bytes.Key(1)));
    }

    [Fact]
    public async Task A_range_is_not_erased_if_the_log_has_no_deletion_for_it()
    {
        await FillAsync(_disk, 0..5);
        byte[] before = _disk.Read(First);
        LogPoint lastRecord = new(1, (uint)before.Length - LogRecordHeader.Length);
        LogRange everything = new(new LogPoint(1, LogFormat.HeaderLength), (int)lastRecord.Offset - LogFormat.HeaderLength);
        NominateAsGarbage(lastRecord, _ => everything);

        await using EmbeddedSliverStore store = await OpenAsync(_disk);
        await store.RewriteAsync(Cancel);

        Assert.Equal(before, _disk.Read(First));
        await AssertHoldsAsync(store, 0..5, rebuilds: 1);
    }

    [Fact]
    public async Task The_index_is_rebuilt_for_an_older_copy_of_the_log()
    {
        await FillAsync(_disk, 0..5);
        MemoryDevice older = _disk.Copy();
        await FillAsync(_disk, 5..10);

        await using EmbeddedSliverStore store = await OpenAsync(older);
        await AssertHoldsAsync(store, 0..5, rebuilds: 1);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(8)]
    public async Task The_index_is_rebuilt_for_a_diverged_copy_of_the_same_or_greater_length(int blobs)
    {
        await FillAsync(_disk, 10..15);
        MemoryDevice diverged = _disk.Copy();
        await using (EmbeddedSliverStore other = await EmbeddedSliverStore.OpenAsync(diverged, null, null, Cancel))
            await PutAsync(other, (10 - blobs)..10);
        await FillAsync(_disk, 15..20);

        await using EmbeddedSliverStore store = await OpenAsync(diverged);
        await AssertHoldsAsync(store, (10 - blobs)..15, rebuilds: 1);
    }

    [Fact]
    public async Task An_upgrade_restores_the_entries_that_release_1_2_dropped_during_an_outage()
    {
        await FillAsync(_disk, 0..20, SmallSegments);
        IndexEdits.Empty(_index.Path);
        IndexEdits.Edit(_index.Path, static index =>
        {
            SliverCatalog catalog = new(index);
            byte[] history = new byte[IndexValues.HistoryLength];
            IndexValues.Write(catalog.ReadHistory()! with { LastLoss = catalog.ReadState()!.Applied }, history);
            index.Put(IndexLayout.History, history);
            index.Delete(IndexLayout.Mark);
        });

        await using EmbeddedSliverStore store = await OpenAsync(_disk, SmallSegments);
        await AssertHoldsAsync(store, 0..20, rebuilds: 1);
    }

    [Fact]
    public async Task An_upgrade_detects_the_hole_that_release_1_2_left_in_a_restored_log()
    {
        await FillAsync(_disk, 0..5);
        int olderLength = _disk.Read(First).Length;
        await FillAsync(_disk, 5..100);
        using (IStorageFile segment = _disk.Open(First, FileAccess.ReadWrite))
            segment.TryPunch(olderLength, segment.Length - LogRecordHeader.Length - olderLength);
        IndexEdits.Edit(_index.Path, static index => index.Delete(IndexLayout.Mark));

        await using EmbeddedSliverStore store = await OpenAsync(_disk);
        await AssertHoldsAsync(store, 0..5, rebuilds: 1);
    }

    [Fact]
    public async Task Deleted_data_left_by_an_earlier_release_is_erased_before_its_deletion_records()
    {
        await FillAsync(_disk, 0..4, SmallSegments);
        byte[] unerased = _disk.Read(First);
        IndexEdits.Edit(_index.Path, static index =>
        {
            byte[] use = new byte[IndexValues.UseLength];
            IndexValues.Write(new SliverCatalog(index).ReadUses()[1] with { HasUnerased = true }, use);
            index.Put(IndexLayout.Segment(1, new byte[IndexLayout.KeyLengthMax]), use);
        });

        await using (EmbeddedSliverStore earlier = await OpenAsync(_disk, SmallSegments))
        {
            await earlier.PutSliverAsync(Bytes.Key(50), new byte[1500], Cancel);
            await earlier.DeleteBlobAsync(Bytes.Blob(3), Cancel);
            await earlier.PutSliverAsync(Bytes.Key(51), new byte[1500], Cancel);
            await earlier.DeleteBlobAsync(Bytes.Blob(50), Cancel);
            await earlier.DeleteBlobAsync(Bytes.Blob(51), Cancel);
        }

        _disk.Replace(First, unerased);
        await using EmbeddedSliverStore store = await OpenAsync(_disk, SmallSegments);
        await store.RewriteAsync(Cancel);

        await AssertHoldsAsync(store, 0..3, rebuilds: 1);
        Assert.DoesNotContain(LogFormat.SegmentName(2), _disk.List());
        Assert.Equal(-1, _disk.Read(First).AsSpan().IndexOf(Bytes.For(Bytes.Key(3))));
    }

    private static IEnumerable<byte> Numbers(Range blobs) =>
        Enumerable.Range(blobs.Start.Value, blobs.End.Value - blobs.Start.Value).Select(static number => (byte)number);

    private static async Task AssertHoldsAsync(EmbeddedSliverStore store, Range blobs, int rebuilds)
    {
        BlobId[] expected = [.. Numbers(blobs).Select(Bytes.Blob)];
        Assert.Equal(expected, store.ListBlobs(null, 1000));
        SliverKey[] keys = [.. Numbers(blobs).SelectMany(static blob => Bytes.Keys(blob, Slivers))];
        Assert.Equal(keys.Select(Bytes.For), await store.ReadTogetherAsync(keys));
        Assert.Equal(rebuilds, store.GetStatistics().IndexRebuilds);
    }

    private static async Task PutAsync(EmbeddedSliverStore store, Range blobs)
    {
        foreach (byte blob in Numbers(blobs))
        {
            await store.PutTogetherAsync(Bytes.Keys(blob, Slivers), Bytes.For);
            await store.FlushAsync(Cancel);
        }
    }

    /// <summary>
    /// Marks a range as garbage in the index. The callback receives the rows of blob 0 and returns a range in the first segment.
    /// </summary>
    private void NominateAsGarbage(LogPoint deletion, Func<List<IndexRow>, LogRange> choose) => IndexEdits.Edit(_index.Path, index =>
    {
        SliverCatalog catalog = new(index);
        LogRange range = choose(catalog.EntriesOf(Bytes.Blob(0)));
        byte[] garbage = new byte[IndexValues.GarbageLength], use = new byte[IndexValues.UseLength];
        IndexValues.Write(new Garbage(deletion, range) { Blob = Bytes.Blob(0) }, garbage);
        index.Put(IndexLayout.Garbage(deletion, range, new byte[IndexLayout.KeyLengthMax]), garbage);
        IndexValues.Write(catalog.ReadUses()[1] with { PendingGarbage = 1 }, use);
        index.Put(IndexLayout.Segment(1, new byte[IndexLayout.KeyLengthMax]), use);
    });

    private async Task FillAsync(MemoryDevice disk, Range blobs, EmbeddedStoreOptions? options = null)
    {
        await using EmbeddedSliverStore store = await OpenAsync(disk, options);
        await PutAsync(store, blobs);
    }

    private ValueTask<EmbeddedSliverStore> OpenAsync(MemoryDevice disk, EmbeddedStoreOptions? options = null) =>
        EmbeddedSliverStore.OpenAsync(disk, _index.Path, options, Cancel);
}

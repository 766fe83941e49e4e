using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Tests.Devices;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Journals;

/// <summary>Tests a local journal that drops its oldest records. Each record and each beginning spells out its position.</summary>
public sealed class JournalBeginningTests
{
    private static readonly LocalJournalOptions Small = new() { SegmentBytes = 200 };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pruned_journal_keeps_record_0_and_its_positions_and_refuses_the_dropped_ones(bool isLocal)
    {
        await using ILedgerJournal journal = isLocal ? new LocalLedgerJournal(new MemoryDevice(), Small) : new MemoryLedgerJournal();
        await AppendAsync(journal, until: 40);
        long whole = (await journal.MeasureAsync(Cancel))!.Value;

        await BeginAsync(journal, 30);
        await AppendAsync(journal, until: 42);

        await AssertHasAsync(journal, first: 30, head: 42);
        Assert.InRange((await journal.MeasureAsync(Cancel))!.Value, 1, whole / 2);
        Assert.Equal(30, (await Assert.ThrowsAsync<JournalPrunedException>(async () => await journal.FindAsync(29, Cancel))).First);
        await Assert.ThrowsAsync<JournalPrunedException>(async () => await journal.ReadAsync(0, Cancel).CountAsync(Cancel));
        await Assert.ThrowsAsync<JournalPrunedException>(() => BeginAsync(journal, 20));
        await Assert.ThrowsAsync<InvalidOperationException>(async () =>
            await journal.BeginAtAsync(new JournalRecord(35, RecordAt(36)), FramesAt(35), Cancel));

        await BeginAsync(journal, 100);
        await AppendAsync(journal, until: 103);
        await AssertHasAsync(journal, first: 100, head: 103);
    }

    [Fact]
    public async Task A_beginning_whose_frames_fail_changes_nothing()
    {
        MemoryDevice device = new();
        await using LocalLedgerJournal journal = new(device, Small);
        await AppendAsync(journal, until: 20);
        string[] files = [.. device.List()];

        await Assert.ThrowsAsync<InvalidDataException>(async () => await journal.BeginAtAsync(
            new JournalRecord(10, RecordAt(10)),
            FramesAt(10).Select(static (frame, index) => index == 0 ? frame : throw new InvalidDataException()), Cancel));

        Assert.Equal(files, device.List());
        await AssertHasAsync(journal, first: 1, head: 20);
    }

    [Fact]
    public async Task A_reader_that_a_pruning_overtakes_is_told_so_and_one_that_is_ahead_reads_on()
    {
        MemoryDevice device = new();
        await using LocalLedgerJournal journal = new(device, Small), other = new(device, Small);
        await AppendAsync(journal, until: 40);
        await using IAsyncEnumerator<JournalRecord> behind = other.ReadAsync(1, Cancel).GetAsyncEnumerator(Cancel);
        await using IAsyncEnumerator<JournalRecord> ahead = other.ReadAsync(29, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await behind.MoveNextAsync() && await ahead.MoveNextAsync());

        await BeginAsync(journal, 30);

        await Assert.ThrowsAsync<JournalPrunedException>(() => FindLastAsync(behind));
        Assert.Equal(39, await FindLastAsync(ahead));
        Assert.False(other.CanPrune);

        static async Task<long> FindLastAsync(IAsyncEnumerator<JournalRecord> records)
        {
            long last = records.Current.Position;
            while (await records.MoveNextAsync())
                last = records.Current.Position;
            return last;
        }
    }

    [Fact]
    public async Task A_missing_beginning_a_missing_segment_and_a_damaged_frame_are_reported()
    {
        MemoryDevice device = new();
        await using LocalLedgerJournal journal = new(device, Small);
        await AppendAsync(journal, until: 40);
        await BeginAsync(journal, 20);
        foreach (string name in (string[])[BeginningFile.Name(20), JournalSegmentHeader.FileName(JournalLayout.Of(device).Segments[0])])
        {
            MemoryDevice lacking = device.Copy();
            lacking.Delete(name);
            await using LocalLedgerJournal reopened = new(lacking, Small);
            await Assert.ThrowsAsync<JournalCorruptedException>(async () => await reopened.AcquireWriterAsync(Cancel));
        }

        Assert.Equal(20, await new JournalScrub(journal).RunAsync(Cancel));
        byte[] bytes = device.Read(BeginningFile.Name(20));
        bytes[^20] ^= 1;
        device.Replace(BeginningFile.Name(20), bytes);
        await Assert.ThrowsAsync<JournalCorruptedException>(() => new JournalScrub(journal).RunAsync(Cancel));
    }

    [Fact]
    public async Task The_scrub_finds_damage_in_the_beginning_that_the_page_cache_hides()
    {
        ForgetfulDevice disk = new();
        await using LocalLedgerJournal journal = new(disk, Small);
        await AppendAsync(journal, until: 40);
        await BeginAsync(journal, 20);
        using (IStorageFile file = disk.Open(BeginningFile.Name(20), FileAccess.Read))
            disk.Lose(file.Name, offset: (int)file.Length - 20, [0]);

        await Assert.ThrowsAsync<JournalCorruptedException>(() => new JournalScrub(journal).RunAsync(Cancel));

        await AssertHasAsync(journal, first: 20, head: 40);
    }

    [Fact]
    public async Task A_beginning_that_is_deleted_beside_the_first_segment_is_damage_and_no_pruning()
    {
        MemoryDevice device = new();
        await using LocalLedgerJournal journal = new(device);
        await AppendAsync(journal, until: 40);
        await BeginAsync(journal, 20);

        device.Delete(BeginningFile.Name(20));

        await Assert.ThrowsAsync<JournalCorruptedException>(() => new JournalScrub(journal).RunAsync(Cancel));
    }

    [Fact]
    public async Task After_a_crash_or_a_power_failure_at_any_step_the_journal_has_a_beginning_and_every_record_after_it()
    {
        RecordingDevice device = new();
        List<(int Changes, long First, long Head)> acknowledged = [];
        await using (LocalLedgerJournal journal = new(device, Small))
        {
            // The last two beginnings are at and beyond the head.
            foreach ((long head, long first) in new (long, long)[] { (12, 5), (20, 19), (24, 24), (27, 50) })
            {
                await AppendAsync(journal, until: head);
                acknowledged.Add((device.Count, await journal.GetFirstAsync(Cancel), head));
                await BeginAsync(journal, first);
                acknowledged.Add((device.Count, first, await journal.GetHeadAsync(Cancel)));
            }
        }

        for (int changes = acknowledged[0].Changes; changes <= device.Count; changes++)
        {
            (_, long first, long head) = acknowledged.Last(note => note.Changes <= changes);
            await AssertRecoversAsync(device.After(changes), first, head);
            for (int seed = 0; seed < 10; seed++)
                await AssertRecoversAsync(device.AfterPowerCut(changes, new Random(seed * 1000 + changes)), first, head);
        }
    }

    private static async Task AssertRecoversAsync(MemoryDevice disk, long leastFirst, long leastHead)
    {
        await using LocalLedgerJournal journal = new(disk, Small);
        long first = await journal.GetFirstAsync(Cancel);
        await AssertHasAsync(journal, first, await journal.GetHeadAsync(Cancel));
        long head = await journal.AcquireWriterAsync(Cancel);
        Assert.True(first >= leastFirst && head >= leastHead, $"It has {first} to {head} instead of {leastFirst} to {leastHead}.");
        Assert.Empty(JournalLayout.Of(disk).Obsolete);
        Assert.DoesNotContain(BeginningFile.TemporaryName, disk.List());
        await AppendAsync(journal, until: head + 1);
        await AssertHasAsync(journal, first, head + 1);
    }

    private static ReadOnlyMemory<byte> RecordAt(long position) => Bytes.Of($"record {position}");

    private static IAsyncEnumerable<ReadOnlyMemory<byte>> FramesAt(long first) =>
        AsyncEnumerable.Range(0, first == ILedgerJournal.Whole ? 0 : 2).Select(frame => RecordAt(first * 1000 + frame));

    private static async Task BeginAsync(ILedgerJournal journal, long first) =>
        await journal.BeginAtAsync(new JournalRecord(first, RecordAt(first)), FramesAt(first), Cancel);

    private static async Task AppendAsync(ILedgerJournal journal, long until)
    {
        for (long head = await journal.AcquireWriterAsync(Cancel); head < until; head++)
            await journal.AppendAsync(head, [RecordAt(head)], Cancel);
    }

    private static async Task AssertHasAsync(ILedgerJournal journal, long first, long head)
    {
        List<JournalRecord> records = await journal.ReadKeptAsync(Cancel).ToListAsync(Cancel);
        Assert.Equal([0, .. Enumerable.Range((int)first, (int)(head - first))], records.Select(static record => (int)record.Position));
        Assert.All(records, static record => Assert.Equal(RecordAt(record.Position), record.Bytes));
        Assert.Equal(await ListAsync(FramesAt(first)), await ListAsync(journal.ReadBeginningAsync(first, Cancel)));

        static ValueTask<List<byte[]>> ListAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> frames) =>
            frames.Select(static frame => frame.ToArray()).ToListAsync(Cancel);
    }
}

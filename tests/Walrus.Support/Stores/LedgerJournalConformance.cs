using Walrus.Storage.Journals;

namespace Walrus.Support.Stores;

/// <summary>The tests that every journal implementation must pass.</summary>
public abstract class LedgerJournalConformance : IAsyncLifetime
{
    protected CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected ILedgerJournal Journal { get; private set; } = null!;

    public virtual ValueTask InitializeAsync()
    {
        Journal = Create();
        return ValueTask.CompletedTask;
    }

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Journal.DisposeAsync();
    }

    private protected abstract ILedgerJournal Create();

    [Fact]
    public async Task A_new_journal_is_empty()
    {
        Assert.Equal(0, await Journal.GetHeadAsync(Cancel));
        Assert.Equal(0, await Journal.AcquireWriterAsync(Cancel));
        Assert.Empty(await ReadAsync(0));
    }

    [Fact]
    public async Task Records_are_read_in_order_with_their_positions()
    {
        await Journal.AcquireWriterAsync(Cancel);
        Assert.Equal(2, await Journal.AppendAsync(0, [Bytes.Of("a"), Bytes.Of("bb")], Cancel));
        Assert.Equal(3, await Journal.AppendAsync(2, [Bytes.Of("")], Cancel));
        Assert.Equal([(0, "a"), (1, "bb"), (2, "")], await ReadAsync(0));
        Assert.Equal([(2, "")], await ReadAsync(2));
        Assert.Empty(await ReadAsync(3));
        Assert.Empty(await ReadAsync(1000));
        Assert.Equal(3, await Journal.GetHeadAsync(Cancel));
    }

    [Fact]
    public async Task A_single_record_can_be_found_by_position()
    {
        Assert.Null(await Journal.FindAsync(0, Cancel));
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [Bytes.Of("a"), Bytes.Of(""), Bytes.Of("ccc")], Cancel);
        string?[] found = new string?[4];
        for (int i = 0; i < found.Length; i++)
            found[i] = await Journal.FindAsync(i, Cancel) is { } record
                ? $"{record.Position}{System.Text.Encoding.UTF8.GetString(record.Bytes.Span)}"
                : null;
        Assert.Equal(["0a", "1", "2ccc", null], found);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(async () => await Journal.FindAsync(-1, Cancel));
    }

    [Fact]
    public async Task Appending_before_acquiring_the_writer_throws() =>
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await Journal.AppendAsync(0, [Bytes.Of("a")], Cancel));

    [Fact]
    public async Task Appending_an_empty_batch_has_no_effect()
    {
        await Journal.AcquireWriterAsync(Cancel);
        Assert.Equal(0, await Journal.AppendAsync(0, [], Cancel));
        Assert.Empty(await ReadAsync(0));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(-1)]
    public async Task Appending_at_the_wrong_position_throws_a_conflict_and_writes_nothing(long expected)
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        JournalConflictException conflict = await Assert.ThrowsAsync<JournalConflictException>(
            async () => await Journal.AppendAsync(expected, [Bytes.Of("b")], Cancel));
        Assert.Equal((expected, 1), (conflict.Expected, conflict.Head));
        Assert.Equal([(0, "a")], await ReadAsync(0));
    }

    [Fact]
    public async Task Acquiring_the_writer_again_returns_the_current_head()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        Assert.Equal(1, await Journal.AcquireWriterAsync(Cancel));
        Assert.Equal(2, await Journal.AppendAsync(1, [Bytes.Of("b")], Cancel));
    }

    [Fact]
    public async Task Exactly_one_concurrent_append_succeeds_at_each_position()
    {
        const int writers = 8, rounds = 25;
        await Journal.AcquireWriterAsync(Cancel);
        int[] wins = await Task.WhenAll(Enumerable.Range(0, writers).Select(writer => Task.Run(() => RaceAsync(writer, rounds), Cancel)));
        List<(long Position, string Text)> records = await ReadAsync(0);
        Assert.Equal(writers * rounds, wins.Sum());
        Assert.Equal(writers * rounds, records.Count);
        Assert.Equal(Enumerable.Range(0, records.Count).Select(position => (long)position), records.Select(record => record.Position));
        for (int writer = 0; writer < writers; writer++)
        {
            IEnumerable<string> mine =
                records.Select(record => record.Text).Where(text => text.StartsWith($"{writer}:", StringComparison.Ordinal));
            Assert.Equal(Enumerable.Range(0, rounds).Select(round => $"{writer}:{round}"), mine);
        }
    }

    [Fact]
    public async Task A_record_above_the_size_limit_is_rejected()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Assert.ThrowsAsync<ArgumentException>(
            async () => await Journal.AppendAsync(0, [new byte[JournalLimits.RecordBytesMax + 1]], Cancel));
        Assert.Equal(0, await Journal.GetHeadAsync(Cancel));
    }

    [Fact]
    public async Task Reading_from_a_negative_position_throws() =>
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => ReadAsync(-1));

    [Fact]
    public async Task Modifying_the_buffer_after_an_append_does_not_change_the_record()
    {
        byte[] record = [1, 2, 3];
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [record], Cancel);
        record[0] = 9;
        await foreach (JournalRecord read in Journal.ReadAsync(0, Cancel))
            Assert.Equal([1, 2, 3], read.Bytes.ToArray());
    }

    [Fact]
    public async Task WaitForAppend_completes_when_the_position_is_written()
    {
        await Journal.AcquireWriterAsync(Cancel);
        Task waiting = Journal.WaitForAppendAsync(1, Cancel).AsTask();
        await Journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        Assert.False(waiting.IsCompleted);
        await Journal.AppendAsync(1, [Bytes.Of("b")], Cancel);
        await waiting;
        await Journal.WaitForAppendAsync(0, Cancel);
    }

    [Fact]
    public async Task WaitForAppend_can_be_canceled()
    {
        await Journal.AcquireWriterAsync(Cancel);
        using var cancel = new CancellationTokenSource();
        Task waiting = Journal.WaitForAppendAsync(0, cancel.Token).AsTask();
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Fact]
    public async Task A_reader_tailing_the_journal_sees_every_record_once()
    {
        const int appends = 200;
        await Journal.AcquireWriterAsync(Cancel);
        Task<List<string>> follower = Task.Run(() => FollowAsync(Journal, appends * 3), Cancel);
        for (int i = 0; i < appends; i++)
            await Journal.AppendAsync(i * 3, [Bytes.Of($"{i}a"), Bytes.Of($"{i}b"), Bytes.Of($"{i}c")], Cancel);
        IEnumerable<string> expected = Enumerable.Range(0, appends).SelectMany(i => new[] { $"{i}a", $"{i}b", $"{i}c" });
        Assert.Equal(expected, await follower);
    }

    private protected async Task<List<string>> FollowAsync(ILedgerJournal journal, int count)
    {
        List<string> texts = [];
        while (texts.Count < count)
        {
            await journal.WaitForAppendAsync(texts.Count, Cancel);
            await foreach (JournalRecord record in journal.ReadAsync(texts.Count, Cancel))
            {
                Assert.Equal(texts.Count, record.Position);
                texts.Add(System.Text.Encoding.UTF8.GetString(record.Bytes.Span));
            }
        }
        return texts;
    }

    protected Task<List<(long Position, string Text)>> ReadAsync(long from) => ReadAsync(Journal, from);

    private protected async Task<List<(long Position, string Text)>> ReadAsync(ILedgerJournal journal, long from)
    {
        List<(long, string)> records = [];
        await foreach (JournalRecord record in journal.ReadAsync(from, Cancel))
            records.Add((record.Position, System.Text.Encoding.UTF8.GetString(record.Bytes.Span)));
        return records;
    }

    private async Task<int> RaceAsync(int writer, int rounds)
    {
        int wins = 0;
        while (wins < rounds)
        {
            try
            {
                await Journal.AppendAsync(await Journal.GetHeadAsync(Cancel), [Bytes.Of($"{writer}:{wins}")], Cancel);
                wins++;
            }
            catch (JournalConflictException)
            {
                // Another writer appended first, so retry at the new head.
            }
        }
        return wins;
    }
}

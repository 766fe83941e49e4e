using Walrus.Storage.Journals;

namespace Walrus.Storage.Tests.Journals;

/// <summary>Tests a folder that several processes share, with one writer at a time.</summary>
public sealed class SharedJournalTests : IDisposable
{
    private static readonly LocalJournalOptions Shared = new() { IsShared = true, SegmentBytes = 200 };

    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact, Scenario]
    public async Task Instances_take_turns_as_the_writer_and_each_sees_all_records()
    {
        await using LocalLedgerJournal first = new(_folder.Path, Shared);
        await using LocalLedgerJournal second = new(_folder.Path, Shared);
        for (int head = 0; head < 20; head += 2)
        {
            await HandOverAsync(first, second, head);
            await HandOverAsync(second, first, head + 1);
        }

        Assert.Equal(Enumerable.Range(0, 20), await ReadAsync(first));
        Assert.Equal(Enumerable.Range(0, 20), await ReadAsync(second));
    }

    [Fact]
    public async Task Appending_after_releasing_the_writer_throws()
    {
        await using LocalLedgerJournal journal = new(_folder.Path, Shared);
        await journal.ReleaseWriterAsync();
        await journal.AcquireWriterAsync(Cancel);
        await journal.ReleaseWriterAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await journal.AppendAsync(0, [RecordOf(0)], Cancel));
        Assert.Equal(0, await journal.AcquireWriterAsync(Cancel));
    }

    [Fact]
    public async Task An_unshared_journal_stays_locked_after_the_writer_is_released()
    {
        await using LocalLedgerJournal journal = new(_folder.Path);
        await using LocalLedgerJournal other = new(_folder.Path);
        await journal.AcquireWriterAsync(Cancel);
        await journal.ReleaseWriterAsync();
        await Assert.ThrowsAsync<JournalLockedException>(async () => await other.AcquireWriterAsync(Cancel));
        Assert.Equal(1, await journal.AppendAsync(0, [RecordOf(0)], Cancel));
    }

    /// <summary>Makes the writer append a record and release the journal, while the reader waits for that record.</summary>
    private static async Task HandOverAsync(LocalLedgerJournal writer, LocalLedgerJournal reader, int head)
    {
        Task seen = reader.WaitForAppendAsync(head, Cancel).AsTask();
        Assert.Equal(head, await writer.AcquireWriterAsync(Cancel));
        await Assert.ThrowsAsync<JournalLockedException>(async () => await reader.AcquireWriterAsync(Cancel));
        Task next = writer.WaitForAppendAsync(head + 1, Cancel).AsTask();
        await writer.AppendAsync(head, [RecordOf(head)], Cancel);
        await writer.ReleaseWriterAsync();
        await seen;
        Assert.False(next.IsCompleted);
    }

    private static byte[] RecordOf(int value) => BitConverter.GetBytes(value);

    private static async Task<List<int>> ReadAsync(LocalLedgerJournal journal)
    {
        List<int> records = [];
        await foreach (JournalRecord record in journal.ReadAsync(0, Cancel))
            records.Add(BitConverter.ToInt32(record.Bytes.Span));
        return records;
    }
}

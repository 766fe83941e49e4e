using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Tests.Journals;

public sealed class JournalTruncationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(7)]
    public async Task A_truncated_journal_continues_with_other_records(int position)
    {
        MemoryDevice device = new();
        LocalJournalOptions twoRecordsPerSegment = new() { SegmentBytes = 100 };
        await using (LocalLedgerJournal original = new(device, twoRecordsPerSegment))
        {
            for (long head = await original.AcquireWriterAsync(); head < 7;)
                head = await original.AppendAsync(head, [new[] { (byte)head }]);
        }

        await JournalTruncation.TruncateAsync(device, position, CancellationToken.None);

        await using LocalLedgerJournal journal = new(device, twoRecordsPerSegment);
        Assert.Equal(position, await journal.AcquireWriterAsync());
        await journal.AppendAsync(position, [new byte[] { 99 }]);
        int[] records = await journal.ReadAsync(0).Select(static record => (int)record.Bytes.Span[0]).ToArrayAsync();
        Assert.Equal([.. Enumerable.Range(0, position), 99], records);
    }
}

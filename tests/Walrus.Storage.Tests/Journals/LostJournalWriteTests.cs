using Walrus.Storage.Journals;
using Walrus.Storage.Tests.Devices;

namespace Walrus.Storage.Tests.Journals;

public sealed class LostJournalWriteTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_scrub_finds_a_lost_write_that_the_page_cache_hides()
    {
        ForgetfulDevice disk = new();
        await using LocalLedgerJournal journal = new(disk);
        await journal.AppendAsync(await journal.AcquireWriterAsync(Cancel), [new byte[5000], new byte[10]], Cancel);
        disk.Lose(JournalSegmentHeader.FileName(0), offset: 2500, [1]);

        await Assert.ThrowsAsync<JournalCorruptedException>(() => new JournalScrub(journal).RunAsync(Cancel));

        Assert.Equal(2, await journal.ReadAsync(0, Cancel).CountAsync(Cancel));
    }
}

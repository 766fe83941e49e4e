using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Journals;

public sealed class MemoryLedgerJournalTests : LedgerJournalConformance
{
    private protected override ILedgerJournal Create() => new MemoryLedgerJournal();

    [Fact]
    public async Task The_journal_stays_usable_after_it_is_disposed()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        await Journal.DisposeAsync();
        Assert.Equal([(0, "a")], await ReadAsync(0));
    }
}

public sealed class LocalLedgerJournalTests : LedgerJournalConformance
{
    private readonly TemporaryFolder _folder = new();

    private protected override ILedgerJournal Create() => new LocalLedgerJournal(_folder.Path);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }
}

/// <summary>Uses segments so small that nearly every append starts a new one.</summary>
public sealed class LocalLedgerJournalWithSmallSegmentsTests : LedgerJournalConformance
{
    private readonly MemoryDevice _device = new();

    private protected override ILedgerJournal Create() => new LocalLedgerJournal(_device, new LocalJournalOptions { SegmentBytes = 200 });
}

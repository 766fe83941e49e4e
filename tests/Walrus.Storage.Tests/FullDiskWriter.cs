using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests;

/// <summary>The workload of a second process that fills up its disk.</summary>
internal static class FullDiskWriter
{
    /// <summary>Segments are larger than the file size limit, so that writes run into that limit.</summary>
    public static readonly EmbeddedStoreOptions StoreOptions = new() { SegmentBytes = 64 << 20 };

    /// <summary>Fills a store and a journal. For each, prints how many entries were written and how many can be read back.</summary>
    public static async Task RunAsync(string folder)
    {
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(SecondProcess.StoreOf(folder), StoreOptions))
        {
            Console.WriteLine($"store took {await FillAsync(store)}");
            Console.WriteLine($"store holds {await CountAsync(store)} {store.GetStatistics().Unwritable is not null}");
        }
        await using var journal = new LocalLedgerJournal(SecondProcess.JournalOf(folder));
        Console.WriteLine($"journal took {await FillAsync(journal)}");
        Console.WriteLine($"journal holds {await CountAsync(journal)} True");
    }

    public static byte[] PayloadOf(int i) => Bytes.Random(i, 20_000);

    /// <summary>Counts the consecutive slivers, starting at the first, that have the expected bytes.</summary>
    public static async Task<int> CountAsync(EmbeddedSliverStore store)
    {
        int held = 0;
        while (await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key(1, held))) is { } bytes
            && bytes.AsSpan().SequenceEqual(PayloadOf(held)))
            held++;
        return held;
    }

    /// <summary>Counts the records, and verifies their bytes.</summary>
    public static async Task<int> CountAsync(LocalLedgerJournal journal)
    {
        int held = 0;
        await foreach (JournalRecord record in journal.ReadAsync(0))
            held += record.Bytes.Span.SequenceEqual(PayloadOf(held))
                ? 1
                : throw new InvalidOperationException($"Record {held} has wrong bytes.");
        return held;
    }

    private static async Task<int> FillAsync(EmbeddedSliverStore store)
    {
        for (int taken = 0; ; taken++)
        {
            try
            {
                await store.PutSliverAsync(Bytes.Key(1, taken), PayloadOf(taken));
                await store.FlushAsync();
            }
            catch (StoreUnwritableException)
            {
                return taken;
            }
        }
    }

    private static async Task<int> FillAsync(LocalLedgerJournal journal)
    {
        long head = await journal.AcquireWriterAsync();
        while (true)
        {
            try
            {
                head = await journal.AppendAsync(head, [PayloadOf((int)head)]);
            }
            catch (JournalFullException)
            {
                return (int)head;
            }
        }
    }
}

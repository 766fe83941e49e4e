using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests;

/// <summary>
/// Flips random bits in random files of a journal and of a store, including its segments, identity and all index files. Reads must never
/// return wrong bytes, and no data may be lost silently.
/// </summary>
public sealed class DamageCampaign : IDisposable
{
    private const int Slivers = 60;
    private const int Records = 40;
    private const int FlipsMax = 1000;
    private static readonly EmbeddedStoreOptions StoreOptions = new() { SegmentBytes = 6000 };
    private static readonly LocalJournalOptions JournalOptions = new() { SegmentBytes = 2000 };
    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Whole => Path.Combine(_folder.Path, "whole");

    private string Damaged => Path.Combine(_folder.Path, "damaged");

    public void Dispose() => _folder.Dispose();

    [Theory, Scenario]
    [InlineData(1, 100)]
    public Task Store_corruption_is_always_detected(int seed, int rounds) => RunAsync(seed, rounds, FillStoreAsync, CheckStoreAsync);

    [Theory]
    [InlineData(2, 100)]
    public Task Journal_corruption_is_always_detected(int seed, int rounds) => RunAsync(seed, rounds, FillJournalAsync, CheckJournalAsync);

    [Fact]
    [Suite(Suite.Crashes)]
    public Task Store_corruption_is_always_detected_in_a_long_run() => RunAsync(3, 3000, FillStoreAsync, CheckStoreAsync);

    [Fact]
    [Suite(Suite.Crashes)]
    public Task Journal_corruption_is_always_detected_in_a_long_run() => RunAsync(4, 20_000, FillJournalAsync, CheckJournalAsync);

    private async Task RunAsync(int seed, int rounds, Func<Task> fill, Func<string, string, Task> check)
    {
        await fill();
        string[] files = [.. Directory.EnumerateFiles(Whole, "*", SearchOption.AllDirectories)
            .Where(file => new FileInfo(file).Length > 0).Order(StringComparer.Ordinal)];
        var random = new Random(seed);
        for (int round = 0; round < rounds; round++)
        {
            string file = Path.GetRelativePath(Whole, files[random.Next(files.Length)]);
            int flips = round % 2 == 0 ? 1 : random.Next(1, FlipsMax);
            TemporaryFolder.Copy(Whole, Damaged);
            byte[] bytes = await File.ReadAllBytesAsync(Path.Combine(Damaged, file), Cancel);
            for (int flip = 0; flip < flips; flip++)
                bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            await File.WriteAllBytesAsync(Path.Combine(Damaged, file), bytes, Cancel);
            await check(file, $"seed {seed}, round {round}: {flips} bits of {file}");
            Directory.Delete(Damaged, recursive: true);
        }
    }

    private async Task FillStoreAsync()
    {
        // Reopen the store for each part, so that the index has several tables.
        for (int part = 0; part < 3; part++)
        {
            await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(Whole, StoreOptions, Cancel);
            for (int i = part; i < Slivers; i += 3)
                await store.PutSliverAsync(Bytes.Key((byte)i), PayloadOf(i), Cancel);
        }
    }

    private async Task CheckStoreAsync(string file, string what)
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(Damaged, StoreOptions, Cancel);
        int held = 0;
        for (int i = 0; i < Slivers; i++)
        {
            try
            {
                byte[]? read = await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key((byte)i), Cancel));
                Assert.True(read is null || read.AsSpan().SequenceEqual(PayloadOf(i)), $"{what}: sliver {i} has wrong bytes.");
                held += read is null ? 0 : 1;
            }
            catch (SliverCorruptedException)
            {
                // The damage was detected, and is counted below.
            }
        }

        SliverStoreStatistics statistics = store.GetStatistics();
        bool isFound = statistics.DamagedRecords + statistics.CutBytes > 0;
        Assert.True(isFound || held == Slivers, $"{what}: {Slivers - held} slivers are missing without a word.");
        Assert.True(
            held == Slivers || !file.StartsWith("index", StringComparison.Ordinal), $"{what}: the index cost {Slivers - held} slivers.");
    }

    private async Task FillJournalAsync()
    {
        await using var journal = new LocalLedgerJournal(Whole, JournalOptions);
        long head = await journal.AcquireWriterAsync(Cancel);
        while (head < Records)
            head = await journal.AppendAsync(head, [PayloadOf((int)head)], Cancel);
    }

    private async Task CheckJournalAsync(string file, string what)
    {
        await using var journal = new LocalLedgerJournal(Damaged, JournalOptions);
        int read = 0;
        try
        {
            await journal.AcquireWriterAsync(Cancel);
            await foreach (JournalRecord record in journal.ReadAsync(0, Cancel))
                Assert.True(record.Bytes.Span.SequenceEqual(PayloadOf(read++)), $"{what}: record {read - 1} has wrong bytes.");
            Assert.True(read == Records, $"{what}: {Records - read} records are missing without a word.");
            Assert.True(file == "head", $"{what}: not found.");
        }
        catch (StorageException exception)
        {
            Assert.Contains(file, exception.Message, StringComparison.Ordinal);
        }
    }

    private static byte[] PayloadOf(int i) => Bytes.Random(i, 300 + i);
}

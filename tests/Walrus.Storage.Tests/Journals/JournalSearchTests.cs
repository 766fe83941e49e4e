using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Tests.Journals;

/// <summary>Checks that a record in a segment that was never scanned is found with a few probes.</summary>
public sealed class JournalSearchTests : IDisposable
{
    private const int Records = 3000;
    private const int LongestRecord = 2000;
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_search_returns_a_position_shortly_before_the_requested_record()
    {
        await WriteAsync();
        LocalDevice device = new(_folder.Path);
        using IStorageFile file = device.Open(JournalSegmentHeader.FileName(0), FileAccess.Read);
        JournalSegmentHeader header = (await JournalFiles.ReadHeaderAsync(device, file, Cancel))!.Value;
        JournalPoint end = new(0, file.Length, Records, Chain: 0);
        for (int position = 0; position < Records; position += 37)
        {
            JournalPoint near = await JournalSearch.ApproachAsync(file, header.Seed, JournalPoint.StartOf(header), end, position, Cancel);
            using JournalWalk walk = new(file, header.Seed, near);
            while (walk.Point.Position <= position)
                Assert.True(await walk.NextAsync(Cancel), walk.Flaw);
            Assert.Equal(RecordOf(position), walk.Record.ToArray());
            Assert.InRange(walk.Point.Offset - near.Offset, 1, 32 << 10);
        }
    }

    [Fact]
    public async Task Records_are_found_in_any_order_despite_damage_earlier_in_the_segment()
    {
        await WriteAsync();
        string segment = Path.Combine(_folder.Path, JournalSegmentHeader.FileName(0));
        byte[] bytes = await File.ReadAllBytesAsync(segment, Cancel);
        bytes.AsSpan(100_000, 50_000).Clear();
        await File.WriteAllBytesAsync(segment, bytes, Cancel);
        await using ILedgerJournal reader = new LocalLedgerJournal(_folder.Path);
        foreach (int position in (int[])[Records - 1, 1500, 1499, 2900, 1, 1501, 0])
            Assert.Equal(RecordOf(position), (await reader.FindAsync(position, Cancel))!.Value.Bytes.ToArray());
        await Assert.ThrowsAsync<JournalCorruptedException>(async () => await reader.FindAsync(120, Cancel));
        Assert.Null(await reader.FindAsync(Records, Cancel));
    }

    private async Task WriteAsync()
    {
        await using LocalLedgerJournal journal = new(_folder.Path);
        await journal.AcquireWriterAsync(Cancel);
        await journal.AppendAsync(
            0, [.. Enumerable.Range(0, Records).Select(static position => (ReadOnlyMemory<byte>)RecordOf(position))], Cancel);
    }

    /// <summary>Creates a record of random length that contains many copies of the header's magic number.</summary>
    private static byte[] RecordOf(int position)
    {
        Random random = new(position);
        byte[] bytes = new byte[random.Next(LongestRecord)];
        random.NextBytes(bytes);
        for (int offset = 0; offset + 4 <= bytes.Length; offset += 100)
            JournalRecordHeader.Magic.CopyTo(bytes.AsSpan(offset));
        return bytes;
    }
}

using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Scrub;

/// <summary>
/// Checks a blob's entries in a segment that may be damaged, and rewrites those that are readable but at risk. An entry is at risk if it
/// exists only in the page cache. It is also at risk if the header of its bundle (a group of entries written together) is damaged, because
/// rebuilding the index would then miss the entry.
/// </summary>
internal sealed class BlobCheck(ISliverStore store, StoreWriter writer, BlobId blob, ScrubCallbacks callbacks)
{
    private readonly SliverLog _log = writer.Log;

    /// <summary>Returns the number of entries that were dropped or stored again.</summary>
    /// <exception cref="StoreUnreachableException">The disk is failing.</exception>
    /// <exception cref="StoreUnwritableException">An entry that is at risk cannot be rewritten. It stays readable.</exception>
    public async Task<long> RunAsync(List<IndexRow> rows, CancellationToken cancellationToken)
    {
        long damaged = 0;
        foreach (IGrouping<LogPoint, IndexRow> record in rows.Where(row => !writer.Hidden.Contains(KeyOf(row))).GroupBy(StartOfRecord))
            damaged += await CheckAsync(record, cancellationToken);
        return damaged;
    }

    private static LogPoint StartOfRecord(IndexRow row) => row.Location.IsPart ? row.Location.BundleHeader.Start : row.Location.Record;

    private EntryKey KeyOf(IndexRow row) => new(blob, row.Slot);

    private async Task<long> CheckAsync(IGrouping<LogPoint, IndexRow> record, CancellationToken cancellationToken)
    {
        long dropped = 0;
        List<IndexRow> endangered = [];
        bool hasHeader = await IsOnDiskAsync(record.Key.Segment, async segment =>
            await LogRecords.ReadHeaderAsync(segment, record.Key, blob, bundle: 0, _log.Seed, cancellationToken) is not null);
        foreach (IndexRow row in record)
        {
            if (hasHeader && await IsOnDiskAsync(row, cancellationToken))
                continue;
            ScrubReport read = await BlobOrderScrub.CheckAsync(store, KeyOf(row), callbacks, cancellationToken);
            dropped += read.Damaged;
            if (read is { Entries: 1, Damaged: 0 })
                endangered.Add(row);
        }

        int rescued = await writer.RescueAsync(blob, endangered);
        if (rescued > 0)
            await writer.FlushAsync();
        return dropped + rescued;
    }

    private async Task<bool> IsOnDiskAsync(IndexRow row, CancellationToken cancellationToken)
    {
        await callbacks.OnRead(row.Location.Length, cancellationToken);
        return await IsOnDiskAsync(row.Location.Segment, async segment =>
        {
            using PooledPayload? payload = await LogRecords.ReadAsync(segment, KeyOf(row), row.Location, _log.Seed, cancellationToken);
            return payload is not null;
        });
    }

    /// <summary>
    /// Runs a check on a segment, bypassing the page cache. Returns false after an I/O error, so that the caller retries with a normal
    /// read.
    /// </summary>
    private async Task<bool> IsOnDiskAsync(uint number, Func<LogSegment, Task<bool>> check)
    {
        try
        {
            return _log.Find(number) is { } segment && await check(new LogSegment(new UncachedFile(segment.File), number, end: null));
        }
        catch (Exception ex) when (ex is IOException or ObjectDisposedException)
        {
            return false;
        }
    }
}

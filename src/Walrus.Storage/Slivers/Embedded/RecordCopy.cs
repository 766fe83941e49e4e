using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>
/// An in-memory copy of a log record, ready to be appended to the log again. Once the appended copy is durable, the record at the old
/// location becomes garbage.
/// </summary>
internal sealed record RecordCopy(LogRecordHeader Header, LogLocation Location, PooledPayload? Payload) : IDisposable
{
    private LogEntry Entry => new(Header.Kind, Header.Key, Payload?.Memory ?? default, Header.PayloadChecksum) { Former = Location };

    /// <summary>Reads and verifies the current record. Returns null if it is damaged.</summary>
    public static async ValueTask<RecordCopy?> ReadAsync(LogSegment segment, LogWalk walk, uint seed, CancellationToken cancellationToken)
    {
        if (walk.Header.Kind != LogRecordKind.Put)
            return new RecordCopy(walk.Header, walk.Location, null);
        PooledPayload? payload = await LogRecords.ReadAsync(segment, walk.Header.Key, walk.Location, seed, cancellationToken);
        return payload is null ? null : new RecordCopy(walk.Header, walk.Location, payload);
    }

    /// <summary>
    /// Reads an entry whose header is damaged, and rebuilds the header from the key, location and payload. Returns null if the payload may
    /// be damaged too.
    /// </summary>
    public static async ValueTask<RecordCopy?> SalvageAsync(LogSegment segment, EntryKey key, LogLocation location, uint seed)
    {
        PooledPayload bytes = new(location.HeaderLength, location.Length);
        RecordCopy? copy = null;
        try
        {
            if (await segment.File.ReadAsync(location.Record.Offset, bytes.Whole, CancellationToken.None) < bytes.Whole.Length)
                return null;
            LogEntry put = LogEntry.Put(key, bytes.Memory);
            byte[] expected = new byte[location.HeaderLength];
            LogRecords.WriteHeader(expected, put, location, seed);
            LogRecordHeader header = new(LogRecordKind.Put, key, location.Length, put.PayloadChecksum, location.Record, default);
            // The expected header includes a checksum computed from the payload. A damaged payload would change several of its bytes. So if
            // at most one byte differs, the payload is intact.
            int wrong = expected.Where((value, i) => value != bytes.Whole.Span[i]).Count();
            return copy = wrong <= 1 ? new RecordCopy(header, location, bytes) : null;
        }
        finally
        {
            if (copy is null)
                bytes.Dispose();
        }
    }

    /// <summary>
    /// Appends the copied records to the log, and returns the new entries. Skips records that are no longer in use. The caller must still
    /// dispose of the copies.
    /// </summary>
    /// <param name="log">The log from which the records were copied. If that log has since been wiped, nothing is appended.</param>
    public static async Task<List<LogEntry>> AppendAsync(StoreWriter writer, SliverLog log, List<RecordCopy> copies)
    {
        List<LogEntry> entries = [];
        await writer.Queue.RunAsync(async () =>
        {
            if (log != writer.Log)
                return;
            entries = Arrange(await writer.Index.QueryInOrderAsync(
                contents => copies.FindAll(copy => contents.Catalog.IsLive(copy.Header, copy.Location))));
            await writer.AppendAsync(entries);
        });
        return entries;
    }

    public void Dispose() => Payload?.Dispose();

    /// <summary>
    /// Bundles the entries of each blob that has several. A single entry that came from a bundle is bundled again, because index lookups
    /// assume that a bundle part never becomes a standalone record.
    /// </summary>
    private static List<LogEntry> Arrange(List<RecordCopy> copies)
    {
        List<LogEntry> entries = [];
        foreach (IEnumerable<RecordCopy> group in copies.GroupBy(static copy => (copy.Header.Key.Blob, copy.Header.Kind)))
        {
            int first = entries.Count;
            entries.AddRange(group.Select(static copy => copy.Entry));
            if (entries.Count - first > 1 || entries[first].Former is { IsPart: true })
                LogEntry.Bundle(entries, first);
        }
        return entries;
    }
}

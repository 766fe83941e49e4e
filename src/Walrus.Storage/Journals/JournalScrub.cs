namespace Walrus.Storage.Journals;

/// <summary>
/// Reads a whole journal at a set rate, which verifies every record: a writer does not look into segments that were closed before it
/// came, so damage in records that are never read would stay unknown.
/// </summary>
/// <param name="journal">The journal; others may use it concurrently.</param>
/// <param name="options">How fast.</param>
public sealed class JournalScrub(ILedgerJournal journal, ScrubOptions? options = null)
{
    private const long ReportBytes = 16 << 20;

    // Records are read one behind the other: none costs more than its bytes.
    private readonly ScrubOptions _options = (options ?? new ScrubOptions()) with { BytesPerEntry = JournalRecordHeader.Size };

    /// <summary>Walks once over everything that is durable when it begins; how many records that were.</summary>
    /// <exception cref="JournalCorruptedException">A record does not hold.</exception>
    public Task<long> RunAsync(CancellationToken cancellationToken) =>
        RunAsync(from: 0, static _ => ValueTask.CompletedTask, cancellationToken);

    /// <summary>Resumes at a position, and reports the next position after every few megabytes.</summary>
    internal async Task<long> RunAsync(long from, Func<long, ValueTask> reached, CancellationToken cancellationToken)
    {
        var pace = new ReadPace(_options);
        long records = 0, unreported = 0;
        await foreach (JournalRecord record in journal.ReadAsync(from, cancellationToken))
        {
            records++;
            await pace.KeepAsync(record.Bytes.Length, cancellationToken);
            unreported += record.Bytes.Length;
            if (unreported < ReportBytes)
                continue;
            await reached(record.Position + 1);
            unreported = 0;
        }
        return records;
    }
}

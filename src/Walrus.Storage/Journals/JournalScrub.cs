namespace Walrus.Storage.Journals;

/// <summary>
/// Reads a whole journal at a limited rate to verify every record. A writer does not check segments that were closed before it started, so
/// damage to records that are never read would otherwise go unnoticed.
/// </summary>
/// <param name="journal">The journal; others may use it concurrently.</param>
/// <param name="options">The rate limit.</param>
internal sealed class JournalScrub(ILedgerJournal journal, ScrubOptions? options = null)
{
    private const long ReportBytes = 16 << 20;

    // Records are read sequentially, so each one is charged only for its own bytes.
    private readonly ScrubOptions _options = (options ?? new ScrubOptions()) with { BytesPerEntry = JournalRecordHeader.Size };

    /// <summary>Verifies all records that are durable when the call starts, and returns their number.</summary>
    /// <exception cref="JournalCorruptedException">A record is damaged or missing.</exception>
    public Task<long> RunAsync(CancellationToken cancellationToken) =>
        RunAsync(from: 0, static _ => ValueTask.CompletedTask, cancellationToken);

    /// <summary>
    /// Verifies the kept records from a position onward, and reports its progress after every few megabytes. A pass that has not reached
    /// the journal's first record starts with the beginning.
    /// </summary>
    /// <exception cref="JournalPrunedException">A pruning has overtaken the pass.</exception>
    internal async Task<long> RunAsync(long from, Func<long, ValueTask> reached, CancellationToken cancellationToken)
    {
        var pace = new ReadPace(_options);
        long records = 0, unreported = 0, first = await journal.GetFirstAsync(cancellationToken);
        if (first != ILedgerJournal.Whole && from <= first)
        {
            await journal.FindAsync(0, cancellationToken);
            await foreach (ReadOnlyMemory<byte> frame in ReadBeginningAsync(first, cancellationToken))
                await pace.KeepAsync(frame.Length, cancellationToken);
            from = first;
        }

        IAsyncEnumerable<JournalRecord> stored = journal is LocalLedgerJournal local
            ? local.ReadAsync(from, isUncached: true, cancellationToken)
            : journal.ReadAsync(from, cancellationToken);
        await foreach (JournalRecord record in stored)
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

    private IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBeginningAsync(long first, CancellationToken cancellationToken) =>
        journal is LocalLedgerJournal local
            ? local.ReadBeginningAsync(first, isUncached: true, cancellationToken)
            : journal.ReadBeginningAsync(first, cancellationToken);
}

namespace Walrus.Storage.Journals;

/// <summary>
/// The ledger's journal: opaque records at positions 0, 1, 2 …, appended by one writer and followed by any number of readers.
/// A pruned journal has record 0, a beginning, and the records from its first position on. The beginning is a sequence of opaque frames
/// that replaces the dropped records. Every member may be called from several threads at once.
/// </summary>
internal interface ILedgerJournal : IAsyncDisposable
{
    /// <summary>The first position of a journal that has never been pruned.</summary>
    const long Whole = 1;

    /// <summary>Whether this instance may now drop old records with <see cref="BeginAtAsync"/>. If not, it keeps everything.</summary>
    bool CanPrune => false;

    /// <summary>
    /// Takes the exclusive lock, or confirms that this instance still holds it. Then verifies the stored records, truncates a torn tail
    /// (which only the lock holder ever does) and makes the rest durable. Must be called before the first append and after every
    /// <see cref="JournalUnknownOutcomeException"/>.
    /// </summary>
    /// <returns>The head, which is the position of the next record.</returns>
    /// <exception cref="JournalLockedException">Another process or another handle holds the lock.</exception>
    /// <exception cref="JournalCorruptedException">A record that had been acknowledged is damaged or missing.</exception>
    /// <exception cref="StorageFormatException">The files are of another format version.</exception>
    /// <exception cref="IOException">The device fails. The outcome of any uncertain append remains unknown.</exception>
    ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Stops appending, so that another process can become the writer. This instance can still read the new records. A local journal that
    /// is not shared stays locked until it is closed. Does nothing if this instance is not the writer.
    /// </summary>
    ValueTask ReleaseWriterAsync();

    /// <summary>
    /// Appends the records if the head is at <paramref name="expectedPosition"/>, and returns once all of them are durable. This check also
    /// guards against concurrent writers in one process. A crash during the call may store only the first records.
    /// </summary>
    /// <param name="expectedPosition">The head that the caller last saw, which becomes the position of the first record.</param>
    /// <param name="records">The records to append, in order, or an empty list. Do not modify them until the task completes.</param>
    /// <param name="cancellationToken">Cancels the wait for other appends. An append that has started always runs to completion.</param>
    /// <returns>The new head.</returns>
    /// <exception cref="JournalConflictException">The head is not at the expected position. Nothing was written.</exception>
    /// <exception cref="JournalFullException">The disk is full. Nothing was written, and a later append may succeed.</exception>
    /// <exception cref="JournalUnknownOutcomeException">
    /// The device failed, and the records may or may not be stored. Call <see cref="AcquireWriterAsync"/> to find out.
    /// </exception>
    /// <exception cref="InvalidOperationException"><see cref="AcquireWriterAsync"/> has not been called.</exception>
    /// <exception cref="ArgumentException">A record is longer than <see cref="JournalLimits.RecordBytesMax"/>.</exception>
    ValueTask<long> AppendAsync(
        long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads the durable records in order, from <paramref name="from"/> up to the head at the time of the call. Returns no records if
    /// <paramref name="from"/> is at or beyond the head. Takes no lock and never modifies a file.
    /// </summary>
    /// <exception cref="JournalPrunedException">The next record has been dropped, before or during the call.</exception>
    /// <exception cref="JournalCorruptedException">A record below the head is damaged or missing.</exception>
    /// <exception cref="StorageFormatException">The files are of another format version.</exception>
    IAsyncEnumerable<JournalRecord> ReadAsync(long from, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads like <see cref="ReadAsync"/>, but may end before the head if it has returned a record. This saves a query for a reader that
    /// calls <see cref="WaitForAppendAsync"/> next.
    /// </summary>
    internal IAsyncEnumerable<JournalRecord> ReadSomeAsync(long from, CancellationToken cancellationToken) =>
        ReadAsync(from, cancellationToken);

    /// <summary>
    /// Returns the durable record at a position, or null if the journal has not reached it. Takes no lock and reads only this record,
    /// regardless of the journal's length.
    /// </summary>
    /// <exception cref="JournalPrunedException">The record has been dropped.</exception>
    /// <exception cref="JournalCorruptedException">The record is damaged or missing.</exception>
    /// <exception cref="StorageFormatException">The files are of another format version.</exception>
    async ValueTask<JournalRecord?> FindAsync(long position, CancellationToken cancellationToken = default)
    {
        await foreach (JournalRecord record in ReadAsync(position, cancellationToken))
            return record;
        return null;
    }

    /// <summary>Returns the head, which is the number of durable records and the position of the next one.</summary>
    ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default);

    /// <summary>Waits until the record at <paramref name="position"/> has been appended and can be read.</summary>
    /// <exception cref="ObjectDisposedException">The journal was closed while waiting.</exception>
    ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default);

    /// <summary>
    /// Hints that the journal has grown to <paramref name="position"/> records. An implementation that polls for new records polls
    /// immediately.
    /// </summary>
    void Expect(long position) { }

    /// <summary>
    /// Returns the first position after 0 that is kept, which is <see cref="Whole"/> until the journal is pruned. It never falls, and a
    /// pruned journal always has the record at this position.
    /// </summary>
    ValueTask<long> GetFirstAsync(CancellationToken cancellationToken = default) => ValueTask.FromResult(Whole);

    /// <summary>Returns about how many bytes the kept records take, without the beginning, or null if that is unknown.</summary>
    ValueTask<long?> MeasureAsync(CancellationToken cancellationToken = default) => ValueTask.FromResult<long?>(null);

    /// <summary>Reads the frames of the beginning, which the caller owns. A whole journal has none.</summary>
    /// <param name="first">What <see cref="GetFirstAsync"/> has returned.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="JournalPrunedException">The journal has got another beginning meanwhile.</exception>
    /// <exception cref="JournalCorruptedException">A frame is damaged or missing.</exception>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBeginningAsync(long first, CancellationToken cancellationToken = default) =>
        AsyncEnumerable.Empty<ReadOnlyMemory<byte>>();

    /// <summary>
    /// Stores a new beginning durably, and only then drops the old one and the records between 0 and <paramref name="first"/>. A crash
    /// or a failure leaves either the old beginning with all its records, or the new one. Appends continue meanwhile.
    /// </summary>
    /// <param name="first">
    /// The first record to keep, at position 2 or later. If the journal has not reached it, the caller must be the writer, and the journal
    /// continues with this record. If it is the first record already, only the frames are replaced. A database keeps its own.
    /// </param>
    /// <param name="frames">
    /// The beginning. Each frame is valid only until the next is requested. The sequence may read this journal and its old beginning.
    /// If it throws, nothing changes.
    /// </param>
    /// <param name="cancellationToken">Cancels the call until the new beginning is stored.</param>
    /// <exception cref="JournalPrunedException">The journal already begins later.</exception>
    /// <exception cref="InvalidOperationException">The journal lacks record 0, or has another record at that position.</exception>
    /// <exception cref="NotSupportedException">This kind of journal keeps everything.</exception>
    ValueTask BeginAtAsync(
        JournalRecord first, IAsyncEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This kind of journal keeps the whole ledger, and cannot begin at a snapshot.");
}

/// <summary>A journal that passes its calls on to another one.</summary>
internal interface IJournalWrapper
{
    ILedgerJournal Stored { get; }
}

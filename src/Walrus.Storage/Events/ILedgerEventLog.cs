namespace Walrus.Storage.Events;

/// <summary>
/// Stores a ledger's events in order, so that events of any age can be read. The log is not part of the ledger: it is derived by executing
/// the ledger, and can be rebuilt that way. Supports one writer and any number of concurrent readers.
/// </summary>
internal interface ILedgerEventLog : IAsyncDisposable
{
    /// <summary>The position and block height at which the log starts.</summary>
    EventLogStart Start { get; }

    /// <summary>The position of the next event to be appended. It equals the start position if the log is empty.</summary>
    ulong Next { get; }

    /// <summary>
    /// Resumes the log at <paramref name="start"/>, discarding any events from that point onward. If the earlier events do not reach that
    /// point, they are discarded too, and the log starts there.
    /// </summary>
    /// <exception cref="IOException">The device fails.</exception>
    /// <exception cref="StorageFormatException">The files were written by another version.</exception>
    ValueTask GoOnFromAsync(EventLogStart start, CancellationToken cancellationToken = default);

    /// <summary>Appends contiguous runs, starting at <see cref="Next"/>. They are durable after <see cref="FlushAsync"/>.</summary>
    /// <exception cref="ArgumentException">
    /// The runs are not contiguous, or a run is empty or longer than <see cref="EventRun.BytesMax"/>.
    /// </exception>
    /// <exception cref="IOException">
    /// The device fails. None of the runs are readable, and appends are rejected until <see cref="GoOnFromAsync"/> is called.
    /// </exception>
    ValueTask AppendAsync(IReadOnlyList<EventRun> runs);

    /// <summary>Returns when everything appended is durable.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    ValueTask FlushAsync();

    /// <summary>
    /// Reads runs, starting with the one that contains <paramref name="position"/>. Returns no runs if the position is at or after
    /// <see cref="Next"/>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The position is before <see cref="Start"/>.</exception>
    /// <exception cref="EventLogDamagedException">Stored events are corrupt or missing.</exception>
    IAsyncEnumerable<EventRun> ReadAsync(ulong position, CancellationToken cancellationToken = default);

    /// <summary>Reads the runs whose blocks are at or above <paramref name="height"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The height is before <see cref="Start"/>.</exception>
    /// <exception cref="EventLogDamagedException">Stored events are corrupt or missing.</exception>
    IAsyncEnumerable<EventRun> ReadFromHeightAsync(ulong height, CancellationToken cancellationToken = default);
}

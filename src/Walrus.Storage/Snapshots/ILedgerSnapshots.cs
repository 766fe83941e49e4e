namespace Walrus.Storage.Snapshots;

/// <summary>
/// Stores copies of the ledger's state, each at a journal position, so that startup need not replay the whole history. Snapshots are only
/// an optimization: the journal is authoritative, and a pruned one holds its own beginning. The frames are opaque to this store.
/// </summary>
internal interface ILedgerSnapshots
{
    /// <summary>The number of snapshots to keep, so that there is a fallback if one is damaged.</summary>
    const int Kept = 2;

    /// <summary>Lists the positions of the stored snapshots, newest first.</summary>
    ValueTask<IReadOnlyList<long>> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>Stores a snapshot atomically and durably, then deletes all but the newest <see cref="Kept"/>.</summary>
    /// <param name="position">The number of journal entries that the snapshot covers.</param>
    /// <param name="frames">The snapshot's frames. Each is valid only until the next is requested.</param>
    /// <param name="cancellationToken">Cancels the write, in which case nothing is stored.</param>
    /// <returns>The number of bytes written.</returns>
    /// <exception cref="IOException">The device fails. Earlier snapshots are unchanged.</exception>
    ValueTask<long> WriteAsync(long position, IEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken = default);

    /// <summary>Reads the frames of a snapshot.</summary>
    /// <exception cref="SnapshotDamagedException">A frame is corrupt or missing.</exception>
    /// <exception cref="StorageFormatException">The file is of another format version.</exception>
    /// <exception cref="FileNotFoundException">There is no snapshot at this position.</exception>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(long position, CancellationToken cancellationToken = default);
}

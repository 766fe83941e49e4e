namespace Walrus.Storage.Bookmarks;

/// <summary>
/// The last block of the ledger that a sliver store followed, kept beside its slivers. A ledger that does not have this block is not the
/// one of these slivers. Opaque bytes; for one caller at a time.
/// </summary>
public interface ILedgerBookmark
{
    /// <summary>The bookmark, or null if there is none that is whole. Changes nothing.</summary>
    /// <exception cref="StorageFormatException">Another version wrote it.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken = default);

    /// <summary>Moves the bookmark. After a power failure an earlier place may be found.</summary>
    /// <exception cref="IOException">It cannot be written; the earlier place stays.</exception>
    ValueTask WriteAsync(ReadOnlyMemory<byte> place, CancellationToken cancellationToken = default);
}

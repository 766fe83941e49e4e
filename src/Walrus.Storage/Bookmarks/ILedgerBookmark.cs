namespace Walrus.Storage.Bookmarks;

/// <summary>
/// Records the last ledger block that a sliver store processed, and is stored next to the slivers. If a ledger does not contain this block,
/// the slivers belong to a different ledger. The bytes are opaque. Not thread-safe.
/// </summary>
internal interface ILedgerBookmark
{
    /// <summary>Reads the bookmark without modifying anything. Returns null if there is no intact bookmark.</summary>
    /// <exception cref="StorageFormatException">The bookmark has an unsupported format version.</exception>
    /// <exception cref="IOException">The bookmark cannot be read.</exception>
    ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken = default);

    /// <summary>Updates the bookmark. After a power failure, an earlier value may be read back.</summary>
    /// <exception cref="IOException">The bookmark cannot be written. The previous value is kept.</exception>
    ValueTask WriteAsync(ReadOnlyMemory<byte> place, CancellationToken cancellationToken = default);
}

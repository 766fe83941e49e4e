namespace Walrus.Storage.Slivers;

/// <summary>The counts and sizes of a sliver store at one moment.</summary>
/// <param name="Blobs">The number of blobs that have metadata or a sliver in the store.</param>
/// <param name="Slivers">The number of stored slivers on both axes.</param>
/// <param name="LiveBytes">The size of the stored metadata and slivers, excluding overhead.</param>
/// <param name="StoredBytes">Disk usage in whole blocks, including headers and deleted data that is not yet reclaimed.</param>
/// <param name="Segments">The number of segment files.</param>
/// <param name="DamagedRecords">
/// The number of damaged records that the startup scan and reads have found since the store was opened. If it is not 0, data that this node
/// confirmed may be missing and must be recovered from its peers.
/// </param>
/// <param name="CutBytes">
/// The number of incompletely written bytes that were discarded when the store was opened, for example after a crash during a write. They
/// include no flushed data, unless that data was damaged before the next flush.
/// </param>
/// <param name="Unwritable">The reason why the last write was rejected, or null if the store accepts writes.</param>
/// <param name="IndexRebuilds">
/// The number of times that a damaged index was rebuilt since the store was opened. A rebuild loses no data.
/// </param>
internal sealed record SliverStoreStatistics(
    long Blobs, long Slivers, long LiveBytes, long StoredBytes, int Segments, long DamagedRecords, long CutBytes, string? Unwritable,
    long IndexRebuilds = 0)
{
    /// <summary>The number of live bytes that were copied to reclaim the space of deleted data since the store was opened.</summary>
    public long RewrittenBytes { get; init; }
}

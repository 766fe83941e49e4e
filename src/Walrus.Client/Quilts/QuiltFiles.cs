using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Quilts;

namespace Walrus.Client.Quilts;

/// <summary>
/// Reads a quilt's index or individual files from the storage nodes, without fetching the rest of the quilt. All responses are verified.
/// Use one instance per process; it is thread-safe.
/// </summary>
/// <param name="recoverer">Recovers the columns that their nodes do not deliver.</param>
/// <param name="memory">The memory budget for the columns of all reads.</param>
/// <param name="work">Runs sliver verification.</param>
/// <param name="options">The read limits.</param>
/// <param name="observer">An observer that is notified when a node fails.</param>
internal sealed class QuiltFiles(
    StorageNodeClients clients, SliverRecoverer recoverer, MemoryBudget memory, BoundedWork work, TimeProvider time,
    BlobReaderOptions? options = null, INodeObserver? observer = null)
{
    // A typical index takes tens of KiB. Very large indexes are not cached.
    private const int CachedIndexes = 128;
    private const int LargestCachedIndex = 256 << 10;

    private readonly LruCache<BlobId, QuiltIndex> _indexes = new(CachedIndexes);
    private readonly BlobReaderOptions _options = options ?? new BlobReaderOptions();

    internal NodeReputation Reputation { get; init; } = new(options ?? new BlobReaderOptions(), time, observer);

    /// <summary>Finds a file by name, or returns null. The indexes of recently used quilts are cached.</summary>
    /// <exception cref="InvalidQuiltException">The blob is not a quilt.</exception>
    /// <exception cref="BlobUnavailableException">Too few nodes responded.</exception>
    /// <exception cref="MemoryBudgetException">The wait for memory timed out.</exception>
    public async Task<QuiltPatch?> FindAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, string identifier, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        QuiltIndex index = _indexes.Find(metadata.BlobId)
            ?? (await ReadIndexAsync(metadata, committee, cancellation).ConfigureAwait(false)).Index;
        return index.Find(identifier);
    }

    /// <summary>Lists the files of a quilt.</summary>
    /// <exception cref="InvalidQuiltException">The blob is not a quilt.</exception>
    /// <exception cref="BlobUnavailableException">Too few nodes responded.</exception>
    /// <exception cref="MemoryBudgetException">The wait for memory timed out.</exception>
    public async Task<QuiltListing> ReadIndexAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, CancellationToken cancellation)
    {
        QuiltReader reader = new(metadata);
        ColumnFetcher fetcher = FetcherFor(metadata, committee);
        int columns;
        using (ColumnBatch first = await fetcher.FetchAsync(default, 1, cancellation).ConfigureAwait(false))
        {
            columns = reader.CountIndexColumns(first.Slivers[0]);
            if (columns == 1)
                return Keep(metadata, fetcher, columns, reader.ReadIndex(first.Slivers));
        }

        using ColumnBatch all = await fetcher.FetchAsync(default, columns, cancellation).ConfigureAwait(false);
        return Keep(metadata, fetcher, columns, reader.ReadIndex(all.Slivers));
    }

    /// <summary>Opens the file in these columns. The task completes once the first bytes have arrived.</summary>
    /// <exception cref="InvalidQuiltException">There is no file in these columns.</exception>
    /// <exception cref="BlobUnavailableException">Too few nodes responded.</exception>
    /// <exception cref="MemoryBudgetException">The wait for memory timed out.</exception>
    public Task<QuiltFileRead> OpenAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, QuiltColumns columns, CancellationToken cancellation) =>
        OpenAsync(metadata, committee, columns, isPart: false, skipsRoots: false, cancellation);

    /// <summary>
    /// Opens the file in these columns for a range read, fetching only the columns with its name and tags. The caller can then check the
    /// file's length, and choose the range with <see cref="QuiltFileRead.SelectAsync"/>.
    /// </summary>
    /// <exception cref="InvalidQuiltException">There is no file in these columns.</exception>
    /// <exception cref="BlobUnavailableException">Too few nodes responded.</exception>
    /// <exception cref="MemoryBudgetException">The wait for memory timed out.</exception>
    public Task<QuiltFileRead> OpenPartAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, QuiltColumns columns, CancellationToken cancellation) =>
        OpenAsync(metadata, committee, columns, isPart: true, skipsRoots: false, cancellation);

    /// <summary>
    /// Opens a file of a quilt. If <paramref name="skipsRoots"/> is true, Merkle roots are not checked, so the caller must authenticate the
    /// file's length and bytes.
    /// </summary>
    internal async Task<QuiltFileRead> OpenAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, QuiltColumns columns, bool isPart, bool skipsRoots,
        CancellationToken cancellationToken)
    {
        QuiltReader reader = new(metadata);
        reader.RequirePlace(columns);
        ColumnFetcher fetcher = FetcherFor(metadata, committee, skipsRoots);
        int window = Math.Clamp(Math.Max(fetcher.WindowBytes, 2 * QuiltPatchHead.MaxBytes) / fetcher.ColumnBytes, 1, columns.Count);
        for (int width = isPart ? 1 : window; ; width = window)
        {
            ColumnBatch first = await fetcher.FetchAsync(columns.Start, width, cancellationToken).ConfigureAwait(false);
            try
            {
                // A long name or long tags may continue in further columns.
                if (width == window || reader.HasHead(columns, first.Slivers))
                    return new QuiltFileRead(fetcher, columns, reader.ReadHead(columns, first.Slivers), first, window);
                first.Dispose();
            }
            catch
            {
                first.Dispose();
                throw;
            }
        }
    }

    private QuiltListing Keep(VerifiedBlobMetadata metadata, ColumnFetcher fetcher, int columns, QuiltIndex index)
    {
        if ((long)columns * fetcher.ColumnBytes <= LargestCachedIndex)
            _indexes.GetOrAdd(metadata.BlobId, index);
        return new QuiltListing(index, fetcher.Served);
    }

    private ColumnFetcher FetcherFor(VerifiedBlobMetadata metadata, CommitteeSnapshot committee, bool skipsRoots = false) => new(
        metadata, committee, new SliverFetcher(metadata, committee, clients, work, Reputation) { SkipsRoots = skipsRoots },
        recoverer, memory, _options, time);
}

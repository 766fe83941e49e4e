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
/// Reads the index and single files of quilts from the storage nodes, without the rest of the quilt, and believes no node. One per process;
/// safe for concurrent use.
/// </summary>
/// <param name="clients">The nodes.</param>
/// <param name="recoverer">Recovers the columns that their nodes do not deliver.</param>
/// <param name="memory">What columns may take, over all reads.</param>
/// <param name="work">Where slivers are verified.</param>
/// <param name="time">The clock.</param>
/// <param name="options">Limits.</param>
/// <param name="observer">Is notified when a node fails.</param>
public sealed class QuiltFiles(
    StorageNodeClients clients, SliverRecoverer recoverer, MemoryBudget memory, BoundedWork work, TimeProvider time,
    BlobReaderOptions? options = null, INodeObserver? observer = null)
{
    // Those of usual quilts take some ten KiB each; longer ones are read each time.
    private const int CachedIndexes = 128;
    private const int LargestCachedIndex = 256 << 10;

    private readonly LruCache<BlobId, QuiltIndex> _indexes = new(CachedIndexes);
    private readonly BlobReaderOptions _options = options ?? new BlobReaderOptions();

    internal NodeReputation Reputation { get; init; } = new(options ?? new BlobReaderOptions(), time, observer);

    /// <summary>The file of this name, or null; the index of a quilt that was used before is not read again.</summary>
    /// <exception cref="InvalidQuiltException">The blob is not a quilt.</exception>
    /// <exception cref="BlobUnavailableException">Too few nodes answer.</exception>
    /// <exception cref="MemoryBudgetException">Memory did not come free in time.</exception>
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
    /// <exception cref="BlobUnavailableException">Too few nodes answer.</exception>
    /// <exception cref="MemoryBudgetException">Memory did not come free in time.</exception>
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

    /// <summary>Starts to read the file in these columns. Its first bytes are here when the task completes.</summary>
    /// <exception cref="InvalidQuiltException">There is no file in these columns.</exception>
    /// <exception cref="BlobUnavailableException">Too few nodes answer.</exception>
    /// <exception cref="MemoryBudgetException">Memory did not come free in time.</exception>
    public Task<QuiltFileRead> OpenAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, QuiltColumns columns, CancellationToken cancellation) =>
        OpenAsync(metadata, committee, columns, isPart: false, skipsRoots: false, cancellation);

    /// <summary>
    /// Starts to read a part of the file in these columns, which <see cref="QuiltFileRead.SelectAsync"/> names once the length of the file
    /// is known. Only the columns with its name and tags are fetched before.
    /// </summary>
    /// <exception cref="InvalidQuiltException">There is no file in these columns.</exception>
    /// <exception cref="BlobUnavailableException">Too few nodes answer.</exception>
    /// <exception cref="MemoryBudgetException">Memory did not come free in time.</exception>
    public Task<QuiltFileRead> OpenPartAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, QuiltColumns columns, CancellationToken cancellation) =>
        OpenAsync(metadata, committee, columns, isPart: true, skipsRoots: false, cancellation);

    /// <summary>With <paramref name="skipsRoots"/>, the file's length and bytes may be wrong: the caller must authenticate them.</summary>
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

using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading.Compact;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Client.Reading;

/// <summary>
/// Reads blobs from the storage nodes without trusting them: metadata is verified against the blob id, and slivers against the metadata.
/// Use one instance per process; it is thread-safe.
/// </summary>
internal sealed class BlobReader
{
    private readonly StorageNodeClients _clients;
    private readonly SharedRebuilds _rebuilds;
    private readonly BoundedWork _work;
    private readonly BlobReaderOptions _options;
    private readonly TimeProvider _time;
    private readonly MetadataReader _metadata;
    private readonly QuorumProbe _quorumProbe;
    private readonly LruCache<BlobId, VerifiedBlobMetadata> _cache;

    /// <summary>Creates a reader.</summary>
    /// <param name="memory">The memory budget for the slivers and rebuilt blobs of all reads.</param>
    /// <param name="work">Runs sliver verification and blob decoding.</param>
    /// <param name="options">The read limits.</param>
    /// <param name="observer">An observer that is notified when a node fails.</param>
    public BlobReader(
        StorageNodeClients clients, MemoryBudget memory, BoundedWork work, TimeProvider time,
        BlobReaderOptions? options = null, INodeObserver? observer = null)
    {
        _clients = clients;
        _rebuilds = new SharedRebuilds(memory, time);
        _work = work;
        _time = time;
        _options = options ?? new BlobReaderOptions();
        Reputation = new NodeReputation(_options, time, observer);
        _metadata = new MetadataReader(clients, Reputation, time);
        _quorumProbe = new QuorumProbe(clients, Reputation, _options, time);
        _cache = new LruCache<BlobId, VerifiedBlobMetadata>(_options.CachedMetadata);
    }

    /// <summary>Tracks the nodes that failed or were slow. It is shared with the other readers in the process.</summary>
    internal NodeReputation Reputation { get; }

    /// <summary>The cache of digests of the slivers that are known to be valid.</summary>
    internal KnownSlivers Known { get; } = new();

    /// <inheritdoc cref="StorageNodeClients.AreLocal"/>
    internal bool IsLocal(CommitteeSnapshot committee) => _clients.AreLocal(committee);

    /// <summary>Reads and verifies a blob's metadata from any node that has it.</summary>
    /// <exception cref="BlobUnavailableException">No node returned valid metadata.</exception>
    public async Task<VerifiedBlobMetadata> ReadMetadataAsync(BlobId blob, CommitteeSnapshot committee, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(committee);
        if (_cache.Find(blob) is { } known)
            return known;
        VerifiedBlobMetadata metadata = await _metadata.ReadAsync(blob, committee, cancellation).ConfigureAwait(false);
        // The blob id commits to the metadata, so a cached entry never becomes stale.
        return _cache.GetOrAdd(blob, metadata);
    }

    /// <summary>Reads a blob's metadata, and then starts to read the blob or a range of it.</summary>
    /// <exception cref="BlobUnavailableException">No node returned valid metadata, or too few slivers are available.</exception>
    /// <exception cref="InconsistentBlobException">The blob does not pass the check.</exception>
    public async Task<BlobRead> OpenAsync(
        BlobId blob, CommitteeSnapshot committee, ByteRange? range, ConsistencyCheck check, CancellationToken cancellation)
    {
        VerifiedBlobMetadata metadata = await ReadMetadataAsync(blob, committee, cancellation).ConfigureAwait(false);
        return await OpenAsync(metadata, committee, range, check, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Starts to read a blob, or a part of it. To detect failures before the first byte is copied, the task completes only after the first
    /// slivers have arrived (and the last sliver, if the whole blob is checked), or the blob has been rebuilt.
    /// </summary>
    /// <param name="committee">The nodes that hold the blob.</param>
    /// <param name="range">The range to read, or null for the whole blob.</param>
    /// <param name="check">The consistency check for a whole blob. It does not apply to ranges.</param>
    /// <exception cref="BlobUnavailableException">Too few slivers are available.</exception>
    /// <exception cref="InconsistentBlobException">The blob does not pass the check.</exception>
    /// <exception cref="MemoryBudgetException">The blob exceeds the memory budget, or the wait for memory timed out.</exception>
    public Task<BlobRead> OpenAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, ByteRange? range, ConsistencyCheck check,
        CancellationToken cancellation) =>
        OpenAsync(metadata, committee, range, check, skipsRoots: false, cancellation);

    /// <summary>
    /// Creates a read, without starting it, for a node that is repairing its slivers. The bytes are not verified, because the node verifies
    /// the re-encoded slivers.
    /// </summary>
    internal BlobRead CreateUnverified(VerifiedBlobMetadata metadata, CommitteeSnapshot committee, ObjectId? healing, BoundedWork work)
    {
        SliverFetcher fetcher = new(metadata, committee, _clients, work, Reputation) { SkipsRoots = true, Healing = healing };
        ByteRange whole = new(0, metadata.UnencodedLength);
        return new BlobRead(metadata, fetcher, _rebuilds, work, _options, _time, whole, ConsistencyCheck.Skip);
    }

    /// <summary>Creates a fetcher that downloads and verifies slivers for a node's repair.</summary>
    internal SliverFetcher CreateFetcher(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, ObjectId? healing, BoundedWork work) =>
        new(metadata, committee, _clients, work, Reputation) { Healing = healing };

    /// <summary>Creates a verified read of a whole column blob, without starting it. The caller accounts for its memory.</summary>
    internal CompactRead CreateCompactRead(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work, int windowBytes)
    {
        SliverFetcher fetcher = CreateFetcher(metadata, committee, healing: null, work);
        ByteRange whole = new(0, metadata.UnencodedLength);
        return new CompactRead(metadata, fetcher.CreateCompactFetcher(_time, askedLast), work, whole, windowBytes)
        {
            SkipsVerification = false,
            Served = fetcher.Served,
        };
    }

    /// <summary>
    /// Fetches k whole columns of a column blob from any nodes that hold them, and verifies each against its root. The caller accounts for
    /// their memory, which is about the size of the blob.
    /// </summary>
    /// <exception cref="BlobUnavailableException">Too few valid columns are available.</exception>
    internal Task<FetchedColumns> FetchColumnsAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work, bool verifies,
        CancellationToken cancellationToken)
    {
        SliverFetcher fetcher = new(metadata, committee, _clients, work, Reputation);
        return fetcher.CreateCompactFetcher(_time, askedLast).FetchWholeAsync(verifies, cancellationToken);
    }

    /// <summary>
    /// Starts a read. If <paramref name="skipsRoots"/> is true, Merkle roots are not checked, so the caller must authenticate the bytes.
    /// </summary>
    internal async Task<BlobRead> OpenAsync(
        VerifiedBlobMetadata metadata, CommitteeSnapshot committee, ByteRange? range, ConsistencyCheck check, bool skipsRoots,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        ArgumentNullException.ThrowIfNull(committee);
        if (metadata.Parameters.Shards != committee.Parameters.Shards)
            throw new ArgumentException(
                $"The blob is encoded for {metadata.Parameters.Shards} shards, the committee has {committee.Parameters.Shards}.",
                nameof(metadata));
        ByteRange wanted = range ?? new ByteRange(0, metadata.UnencodedLength);
        ArgumentOutOfRangeException.ThrowIfNegative(wanted.Offset, nameof(range));
        ArgumentOutOfRangeException.ThrowIfNegative(wanted.Length, nameof(range));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(wanted.Length, metadata.UnencodedLength - wanted.Offset, nameof(range));
        SliverFetcher fetcher = new(metadata, committee, _clients, _work, Reputation, Known) { SkipsRoots = skipsRoots };
        BlobRead read = new(metadata, fetcher, _rebuilds, _work, _options, _time, wanted, range is null ? check : null);

        // The first window of a column blob already shows whether enough nodes respond.
        Task quorumProbe =
            metadata.HasColumns ? Task.CompletedTask : _quorumProbe.RequireEnoughAsync(metadata, committee, cancellationToken);
        try
        {
            await read.StartAsync(cancellationToken).ConfigureAwait(false);
            await quorumProbe.ConfigureAwait(false);
            return read;
        }
        catch
        {
            await quorumProbe.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await read.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}

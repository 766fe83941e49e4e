using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Compact;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Client.Reading.Compact;

/// <summary>Collects columns of a column blob from all their holders. Each read has an instance, and makes one call at a time.</summary>
internal sealed class CompactFetcher(VerifiedBlobMetadata metadata, ColumnSources sources, ColumnDownloader downloader, TimeProvider time)
{
    private const int MaxNamedNodes = 10, MaxRetries = 3;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3), RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly CompactGeometry _geometry = metadata.Geometry;

    /// <summary>Fetches as many whole columns as decoding needs, and optionally verifies each against its Merkle root.</summary>
    /// <exception cref="BlobUnavailableException">Too few valid columns are available.</exception>
    public async Task<FetchedColumns> FetchWholeAsync(bool verifies, CancellationToken cancellationToken)
    {
        FetchedColumns columns = new(new RowRange(0, _geometry.Rows));
        try
        {
            await FillAsync(new Query(columns, _geometry.SourceColumns) { Verifies = verifies }, cancellationToken).ConfigureAwait(false);
            return columns;
        }
        catch
        {
            columns.Dispose();
            throw;
        }
    }

    /// <summary>Adds exactly the wanted columns, unverified. Returns false as soon as one of them is unavailable or slow.</summary>
    public Task<bool> TryAddAsync(FetchedColumns columns, SliverIndex[] wanted, CancellationToken cancellationToken) =>
        RunAsync(new Query(columns, wanted.Length) { Patience = TimeSpan.Zero }, sources.Reliable(wanted), cancellationToken);

    /// <summary>Adds unverified columns until there are k. Source columns are preferred, because they need no decoding.</summary>
    /// <exception cref="BlobUnavailableException">Too few columns are available.</exception>
    public Task FillAsync(FetchedColumns columns, CancellationToken cancellationToken) =>
        FillAsync(new Query(columns, _geometry.SourceColumns), cancellationToken);

    /// <summary>
    /// Replaces columns that decoded to wrong rows with columns that match their roots, and identifies the nodes that sent wrong data.
    /// Verification needs whole columns, so only <paramref name="bufferBytes"/> of them are downloaded at a time.
    /// </summary>
    /// <exception cref="BlobUnavailableException">Too few valid columns are available.</exception>
    public async Task ReplaceWithVerifiedAsync(FetchedColumns columns, long bufferBytes, CancellationToken cancellationToken)
    {
        Dictionary<SliverSource, int> earlier =
            columns.ByIndex.Values.ToDictionary(static column => new SliverSource(column.Sliver.Index, column.Node!), Fingerprint);
        columns.Clear();
        Query query = new(columns, _geometry.SourceColumns) { Verifies = true, MaxPending = (int)(bufferBytes / _geometry.ColumnLength) };
        await FillAsync(query, cancellationToken).ConfigureAwait(false);

        // A node may send wrong rows, and then send the correct column or none at all.
        foreach ((SliverSource source, int fingerprint) in earlier)
        {
            bool isVerified = columns.ByIndex.TryGetValue(source.Index, out FetchedSliver? verified);
            if (isVerified && Fingerprint(verified!) == fingerprint)
                continue;
            sources.Distrust(source);
            if (isVerified)
                downloader.ReportWrong(source);
        }
    }

    // A collision can only hide a dishonest node for one window. It never affects the content.
    private static int Fingerprint(FetchedSliver column)
    {
        HashCode hash = default;
        hash.AddBytes(column.Sliver.Data.Span);
        return hash.ToHashCode();
    }

    private async Task FillAsync(Query query, CancellationToken cancellationToken)
    {
        List<SliverSource> known = sources.InOrder(MissingFrom(query.Columns));
        if (await RunWithRetriesAsync(query, known, cancellationToken).ConfigureAwait(false))
            return;

        SliverSource[] discovered = await DiscoverAsync(MissingFrom(query.Columns), known, cancellationToken).ConfigureAwait(false);
        sources.AddDiscovered(discovered);
        if (!await RunWithRetriesAsync(query, discovered, cancellationToken).ConfigureAwait(false))
            throw new BlobUnavailableException(metadata.BlobId, DescribeShortage(query.Columns), query.Failures);
    }

    /// <summary>Retries busy nodes if the others have too few columns. With a third of the shards down, every node is needed.</summary>
    private async Task<bool> RunWithRetriesAsync(Query query, IEnumerable<SliverSource> candidates, CancellationToken cancellationToken)
    {
        for (int attempt = 1; !await RunAsync(query, candidates, cancellationToken).ConfigureAwait(false); attempt++)
        {
            if (query.BusyNodes.IsEmpty || attempt > MaxRetries)
                return false;
            candidates = [.. candidates.Where(source => query.BusyNodes.ContainsKey(source.Node.NodeId))];
            await Task.Delay(attempt * RetryDelay, time, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    private async Task<IReadOnlyList<FetchedSliver>> FetchAsync(
        Query query, CommitteeMember node, SliverIndex[] columns, CancellationToken cancellationToken)
    {
        try
        {
            return await downloader.GetAsync(node, columns, query.Columns.Rows, query.Verifies, cancellationToken).ConfigureAwait(false);
        }
        catch (StorageNodeRefusedException ex) when (ex is { HttpStatus: 429 or 503, Envelope: not { Message: HeldRead.Message } })
        {
            query.BusyNodes[node.NodeId] = true;
            throw;
        }
    }

    private Task<bool> RunAsync(Query query, IEnumerable<SliverSource> candidates, CancellationToken cancellationToken)
    {
        query.BusyNodes.Clear();
        int bytes = downloader.BytesPerColumn(query.Columns.Rows, query.Verifies);
        SliverRequests<FetchedSliver> requests = new(query.Columns.ByIndex, query.Needed, candidates, time)
        {
            Fetch = (node, columns, stop) => FetchAsync(query, node, columns, stop),
            IndexOf = static column => column.Sliver.Index,
            SliversPerRequest = ColumnDownloader.ColumnsPerRequest(bytes),
            SlowAfter = downloader.SlowAfter(bytes),
            MaxPending = query.MaxPending,
            Patience = query.Patience,
            Failures = query.Failures,
        };
        return requests.RunAsync(cancellationToken);
    }

    /// <summary>Asks every node for the missing columns, because a former owner keeps a column until the new owner has it.</summary>
    private async Task<SliverSource[]> DiscoverAsync(SliverIndex[] missing, List<SliverSource> tried, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(ProbeTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        ILookup<ObjectId, SliverIndex> triedAt = tried.ToLookup(static source => source.Node.NodeId, static source => source.Index);
        IEnumerable<Task<SliverSource[]>> probes =
            from node in sources.AllNodes
            from columns in missing.Except(triedAt[node.NodeId]).Chunk(SliverBundle.MaxSliversPerRead)
            select downloader.ProbeAsync(node, columns, stop.Token);
        SliverSource[][] found = await Task.WhenAll(probes).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return [.. found.SelectMany(static held => held)];
    }

    private SliverIndex[] MissingFrom(FetchedColumns columns) =>
        [.. SliverIndices.Between(0, _geometry.Columns).Where(column => !columns.ByIndex.ContainsKey(column))];

    private string DescribeShortage(FetchedColumns columns)
    {
        string[] owners = [.. MissingFrom(columns).Select(column => sources.OwnerOf(column).Name).Distinct().Order(StringComparer.Ordinal)];
        string nodes = owners.Length <= MaxNamedNodes ? string.Join(", ", owners) : $"{owners.Length} nodes";
        return $"it is {_geometry.Type.ToName()} and needs {_geometry.SourceColumns} of its {_geometry.Columns} columns, "
            + $"but only {columns.ByIndex.Count} are available. The others belong to {nodes}";
    }

    private sealed record Query(FetchedColumns Columns, int Needed)
    {
        public bool Verifies { get; init; }

        public int MaxPending { get; init; } = int.MaxValue;

        public TimeSpan? Patience { get; init; }

        public List<StorageNodeException> Failures { get; } = [];

        /// <summary>The nodes that were overloaded in the latest attempt. A pause for a challenge is left to the caller.</summary>
        public ConcurrentDictionary<ObjectId, bool> BusyNodes { get; } = new();
    }
}

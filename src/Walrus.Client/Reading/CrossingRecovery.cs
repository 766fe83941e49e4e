using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Client.Reading;

/// <summary>
/// Recovers missing systematic slivers with the least network traffic. Every sliver of the other axis shares one symbol (a crossing) with
/// the missing sliver, so recovery downloads no more than the sliver's own size. The symbols come without proofs, and the result is
/// verified like a fetched sliver. Each read has its own instance.
/// </summary>
/// <remarks>
/// A row needs two thirds of the shards, and a column needs one third. An invalid result does not identify the faulty node, so the read
/// then falls back to a more expensive method that verifies every response.
/// </remarks>
internal sealed class CrossingRecovery(
    VerifiedBlobMetadata metadata, CommitteeSnapshot committee, StorageNodeClients clients, BoundedWork work, NodeReputation reputation,
    SliverFetcher fetcher, TimeProvider time)
{
    // The number of bytes recovered per batch. A batch costs one disk read per source sliver, however many slivers it recovers.
    private const int BatchBytes = 8 << 20;

    // The approximate rate at which a whole blob is rebuilt, in bytes per second.
    private const double RebuildRate = 100e6;

    private readonly SliverDownloader _downloader = new(metadata, clients);
    private readonly ConcurrentDictionary<ObjectId, bool> _excluded = new();
    private bool _wasDeceived;

    private RedStuffParameters Parameters => metadata.Parameters;

    /// <summary>How long to wait for a slow node that cannot be replaced, which is about as long as a full rebuild would take.</summary>
    private TimeSpan Patience => TimeSpan.FromSeconds(metadata.UnencodedLength / RebuildRate);

    /// <summary>The maximum range of adjacent slivers that one call can recover.</summary>
    public int BatchWidth(Axis axis) => Math.Clamp(BatchBytes / metadata.SliverLength(axis), 1, SliverBundle.MaxSliversPerRead);

    /// <summary>Recovers slivers, which the caller disposes. Returns null if too few nodes respond, or after any invalid result.</summary>
    /// <param name="lost">Systematic slivers in ascending order, within one <see cref="BatchWidth"/>.</param>
    /// <param name="axis">The axis of the slivers.</param>
    public async Task<FetchedSliver[]?> TryRecoverAsync(SliverIndex[] lost, Axis axis, CancellationToken cancellationToken)
    {
        if (_wasDeceived)
            return null;
        Dictionary<SliverIndex, FetchedSliver> crossings = [];
        try
        {
            if (!await GatherAsync(lost, axis, crossings, cancellationToken).ConfigureAwait(false))
                return null;
            FetchedSliver[]? recovered =
                await work.RunAsync(() => Decode(lost, axis, crossings.Values, cancellationToken), cancellationToken).ConfigureAwait(false);
            _wasDeceived = recovered is null;
            if (!_wasDeceived)
                fetcher.Served.Add(crossings.Values);
            return recovered;
        }
        finally
        {
            crossings.Values.DisposeAll();
        }
    }

    private Task<bool> GatherAsync(
        SliverIndex[] lost, Axis axis, Dictionary<SliverIndex, FetchedSliver> crossings, CancellationToken cancellationToken)
    {
        TimeSpan slowAfter = reputation.SlowAfter(lost.Length * metadata.SliverLength(axis));
        int span = SymbolBundle.HeaderLength + (lost[^1].Value - lost[0].Value + 1) * metadata.SymbolSize;
        SliverRequests<FetchedSliver> requests = new(crossings, Parameters.SymbolsPerSliver(axis), Sources(axis.Orthogonal()), time)
        {
            Fetch = (node, sources, stop) => FetchAsync(node, sources, axis.Orthogonal(), lost, stop),
            IndexOf = static crossing => crossing.Sliver.Index,
            SliversPerRequest = Math.Clamp(SliverBundle.MaxBytes / span, 1, SliverBundle.MaxSliversPerRead),
            SlowAfter = slowAfter,
            Patience = slowAfter + Patience,
        };
        return requests.RunAsync(cancellationToken);
    }

    /// <summary>
    /// Lists the slivers to request symbols from. Systematic slivers come first, because their symbols need no decoding. Nodes that failed
    /// or were slow come last, and are included only if a full rebuild would take longer than waiting for them.
    /// </summary>
    private IEnumerable<SliverSource> Sources(Axis axis)
    {
        bool asksSuspects = Patience > reputation.SlowAfter(bytes: 0);
        Dictionary<ObjectId, bool> isSuspect = committee.Members
            .Where(node => !_excluded.ContainsKey(node.NodeId) && clients.For(node).Bundles.OffersSymbols)
            .ToDictionary(static node => node.NodeId, reputation.IsSuspect);
        return
            from index in SliverIndices.Between(0, Parameters.Shards)
            let holder = fetcher.HolderOf(index, axis)
            where isSuspect.TryGetValue(holder.NodeId, out bool suspect) && (asksSuspects || !suspect)
            orderby isSuspect[holder.NodeId]
            select new SliverSource(index, holder);
    }

    /// <summary>Fetches symbols from one node. A node that provides none is not queried again during this read.</summary>
    private async Task<IReadOnlyList<FetchedSliver>> FetchAsync(
        CommitteeMember node, SliverIndex[] sources, Axis axis, SliverIndex[] lost, CancellationToken cancellationToken)
    {
        if (_excluded.ContainsKey(node.NodeId))
            return [];
        SymbolBundle request = new(metadata.BlobId, axis, Array.ConvertAll(sources, index => Parameters.PairOf(index, axis)), lost);
        using NodeReputation.Watch watch = reputation.Begin(node, sources.Length * request.EntryLength(metadata.SymbolSize));
        try
        {
            FetchedSliver[] crossings = await _downloader.TryGetSymbolsAsync(node, request, cancellationToken).ConfigureAwait(false) ?? [];
            watch.Succeeded();
            if (crossings.Length == 0)
                _excluded[node.NodeId] = true;
            return crossings;
        }
        catch (StorageNodeException exception)
        {
            _excluded[node.NodeId] = true;
            reputation.Failed(node, metadata.BlobId, request.Pairs[0], axis, exception);
            throw;
        }
    }

    private FetchedSliver[]? Decode(SliverIndex[] lost, Axis axis, IEnumerable<FetchedSliver> fetched, CancellationToken cancellationToken)
    {
        int length = metadata.SliverLength(axis);
        Sliver[] crossings = [.. fetched.Select(static crossing => crossing.Sliver).OrderBy(static crossing => crossing.Index.Value)];
        NativeBlobTarget target = new((long)lost.Length * length);
        using SharedBuffer buffer = new(target);
        EncodingOptions options = new() { MaxDegreeOfParallelism = work.AvailableThreads, CancellationToken = cancellationToken };
        SecondaryDecoding.Run(Parameters, crossings, target, options);
        Sliver[] slivers =
            [.. lost.Select((index, i) => new Sliver(axis, index, metadata.SymbolSize, target.Slice((long)i * length, length)))];
        return fetcher.SkipsRoots || fetcher.FindWrong(slivers) is null
            ? Array.ConvertAll(slivers, sliver => new FetchedSliver(buffer.Share(), sliver))
            : null;
    }
}

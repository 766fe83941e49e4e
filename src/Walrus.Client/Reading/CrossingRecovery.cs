using System.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Bcs;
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

    private readonly HashSet<ObjectId> _excluded = [];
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
        List<Response> responses = [];
        try
        {
            if (!await GatherAsync(lost, axis, responses, cancellationToken).ConfigureAwait(false))
                return null;
            FetchedSliver[]? recovered =
                await work.RunAsync(() => Decode(lost, axis, responses, cancellationToken), cancellationToken).ConfigureAwait(false);
            _wasDeceived = recovered is null;
            foreach (Response response in responses.Where(response => !_wasDeceived && response.Crossings.Count > 0))
                fetcher.Served.Add(response.Node.NodeId, response.Crossings.Sum(static crossing => crossing.Data.Length));
            return recovered;
        }
        finally
        {
            responses.ForEach(static response => response.Buffer?.Dispose());
        }
    }

    /// <summary>
    /// Requests the minimum number of symbols. It replaces sources that fail, and queries all remaining sources as soon as a response is
    /// slow.
    /// </summary>
    private async Task<bool> GatherAsync(SliverIndex[] lost, Axis axis, List<Response> responses, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<SliverIndex> others = [.. Sources(axis.Orthogonal())];
        List<Request> running = [];
        TimeSpan slowAfter = reputation.SlowAfter(lost.Length * metadata.SliverLength(axis));
        bool isLate = false;
        try
        {
            for (int missing = Parameters.SymbolsPerSliver(axis); missing > 0;)
            {
                int unasked = missing - running.Sum(static request => request.Count);
                if (unasked > others.Count)
                    return false;
                running.AddRange(SendRequests(others, isLate ? others.Count : unasked, lost, axis.Orthogonal(), stop.Token));
                TimeSpan timeout = isLate ? slowAfter + Patience : slowAfter;
                if (await TakeFirstAsync(running, timeout, cancellationToken).ConfigureAwait(false) is not { } response)
                {
                    if (isLate)
                        return false;
                    isLate = true;
                    continue;
                }

                responses.Add(response with { Crossings = response.Crossings[..Math.Min(missing, response.Crossings.Count)] });
                missing -= response.Crossings.Count;
                others.RemoveAll(index => _excluded.Contains(fetcher.HolderOf(index, axis.Orthogonal()).NodeId));
            }

            return true;
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await DiscardAsync(running).ConfigureAwait(false);
        }
    }

    private static async Task DiscardAsync(List<Request> requests)
    {
        foreach (Task<Response> late in requests.Select(static request => request.Response))
        {
            await ((Task)late).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (late.IsCompletedSuccessfully)
                (await late.ConfigureAwait(false)).Buffer?.Dispose();
        }
    }

    /// <summary>
    /// Lists the slivers to request symbols from. Systematic slivers come first, because their symbols need no decoding. Nodes that failed
    /// or were slow come last, and are included only if a full rebuild would take longer than waiting for them.
    /// </summary>
    private IEnumerable<SliverIndex> Sources(Axis axis)
    {
        bool asksSuspects = Patience > reputation.SlowAfter(bytes: 0);
        Dictionary<ObjectId, bool> isSuspect = committee.Members
            .Where(node => !_excluded.Contains(node.NodeId) && clients.For(node).Bundles.OffersSymbols)
            .ToDictionary(static node => node.NodeId, reputation.IsSuspect);
        return
            from index in SliverIndices.Between(0, Parameters.Shards)
            let holder = fetcher.HolderOf(index, axis).NodeId
            where isSuspect.TryGetValue(holder, out bool suspect) && (asksSuspects || !suspect)
            orderby isSuspect[holder]
            select index;
    }

    private List<Request> SendRequests(
        List<SliverIndex> sources, int count, SliverIndex[] lost, Axis axis, CancellationToken cancellationToken)
    {
        int span = SymbolBundle.HeaderLength + (lost[^1].Value - lost[0].Value + 1) * metadata.SymbolSize;
        int perRequest = Math.Clamp(SliverBundle.MaxBytes / span, 1, SliverBundle.MaxSliversPerRead);
        List<SliverIndex> next = sources[..Math.Max(count, 0)];
        sources.RemoveRange(0, next.Count);
        return
        [
            .. from share in next.GroupBy(index => fetcher.HolderOf(index, axis), index => Parameters.PairOf(index, axis))
            from pairs in share.Chunk(perRequest)
            let request = new SymbolBundle(metadata.BlobId, axis, pairs, lost)
            select new Request(pairs.Length, FetchAsync(share.Key, request, cancellationToken)),
        ];
    }

    /// <summary>Waits for the next response, or returns null on timeout.</summary>
    private async Task<Response?> TakeFirstAsync(List<Request> running, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await ((Task)Task.WhenAny(running.Select(static request => request.Response)).WaitAsync(timeout, time, cancellationToken))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (running.Find(static request => request.Response.IsCompleted) is not { } first)
            return null;
        running.Remove(first);
        Response response = await first.Response.ConfigureAwait(false);
        if (response.Crossings.Count == 0)
            _excluded.Add(response.Node.NodeId);
        return response;
    }

    /// <summary>Fetches the requested symbols from one node. The result is empty if the node fails.</summary>
    private async Task<Response> FetchAsync(CommitteeMember node, SymbolBundle request, CancellationToken cancellationToken)
    {
        using NodeReputation.Watch watch = reputation.Begin(node, request.Pairs.Count * request.EntryLength(metadata.SymbolSize));
        StorageNodeClient client = clients.For(node);
        IMemoryOwner<byte>? body = null;
        try
        {
            body = client.FindInProcess() is { } own ? await own.TryLendAsync(request, cancellationToken).ConfigureAwait(false) : null;
            body ??= await client.Bundles.TryGetAsync(request, metadata.SymbolSize, cancellationToken).ConfigureAwait(false);
            List<Sliver> crossings = body is null ? [] : Parse(node, request, body.Memory);
            watch.Succeeded();
            return new Response(node, body, crossings);
        }
        catch (StorageNodeException e)
        {
            reputation.Failed(node, metadata.BlobId, request.Pairs[0], request.Axis, e);
            return new Response(node, body, []);
        }
    }

    private List<Sliver> Parse(CommitteeMember node, SymbolBundle request, ReadOnlyMemory<byte> body)
    {
        try
        {
            return request.Parse(body, Parameters, metadata.SymbolSize);
        }
        catch (BcsException malformed)
        {
            throw new InvalidNodeAnswerException(
                node.Url, $"A bundle of symbols of blob {metadata.BlobId} is wrong: {malformed.Message}", malformed);
        }
    }

    private FetchedSliver[]? Decode(SliverIndex[] lost, Axis axis, List<Response> responses, CancellationToken cancellationToken)
    {
        int length = metadata.SliverLength(axis);
        Sliver[] crossings =
            [.. responses.SelectMany(static response => response.Crossings).OrderBy(static crossing => crossing.Index.Value)];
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

    private sealed record Request(int Count, Task<Response> Response);

    private sealed record Response(CommitteeMember Node, IDisposable? Buffer, List<Sliver> Crossings);
}

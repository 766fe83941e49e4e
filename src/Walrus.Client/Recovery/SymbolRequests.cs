using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;

namespace Walrus.Client.Recovery;

/// <summary>
/// Collects exactly as many symbols as a sliver's recovery needs, batching the requests by node. Symbols that fail or are slow are
/// requested from other nodes.
/// </summary>
internal sealed class SymbolRequests(
    LostSliver lost, SymbolFetcher fetcher, IEnumerable<SymbolSource> sources, TimeSpan slowAfter, TimeProvider time)
{
    // This keeps the request line well below the servers' length limit.
    private const int SymbolsPerRequest = 256;

    private readonly Dictionary<SliverIndex, GeneralRecoverySymbol> _held =
        lost.Own.Take(lost.Needed).ToDictionary(static symbol => symbol.SourceIndex);
    private readonly LinkedList<SymbolSource> _waiting = new(sources);
    private readonly List<Request> _running = [];

    /// <summary>The errors of the nodes that failed.</summary>
    public List<StorageNodeException> Failures { get; } = [];

    /// <summary>The number of symbols collected so far.</summary>
    public int Count => _held.Count;

    /// <summary>Collects the symbols, or returns null if the nodes do not provide enough.</summary>
    public async Task<IReadOnlyCollection<GeneralRecoverySymbol>?> RunAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            SendRequests(stop.Token);
            while (_held.Count < lost.Needed && _running.Count > 0)
                await TakeNextAsync(stop.Token).ConfigureAwait(false);
            return _held.Count == lost.Needed ? _held.Values : null;
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            foreach (Request request in _running)
                await ((Task)request.Answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task TakeNextAsync(CancellationToken cancellationToken)
    {
        Task first;
        try
        {
            first = await Task.WhenAny(_running.Select(static request => request.Answer))
                .WaitAsync(slowAfter, time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The running requests may still succeed, so keep them and query other nodes in parallel.
            _running.ForEach(static request => request.IsSlow = true);
            SendRequests(cancellationToken);
            return;
        }

        Request done = _running.First(request => request.Answer == first);
        _running.Remove(done);
        try
        {
            foreach (GeneralRecoverySymbol symbol in await done.Answer.ConfigureAwait(false))
            {
                if (_held.Count < lost.Needed)
                    _held.TryAdd(symbol.SourceIndex, symbol);
            }
        }
        catch (StorageNodeException e)
        {
            Failures.Add(e);
            if (e is not StorageNodeRefusedException { IsTransient: false })
                GiveUp(done.Node);
        }

        SendRequests(cancellationToken);
    }

    /// <summary>Removes all queued sources of a node that is down or dishonest, so that it is not queried again.</summary>
    private void GiveUp(CommitteeMember node)
    {
        LinkedListNode<SymbolSource>? next;
        for (LinkedListNode<SymbolSource>? source = _waiting.First; source is not null; source = next)
        {
            next = source.Next;
            if (source.Value.Node.NodeId == node.NodeId)
                _waiting.Remove(source);
        }
    }

    /// <summary>Requests the symbols that are still needed. Pending requests are assumed to succeed, unless they are slow.</summary>
    private void SendRequests(CancellationToken cancellationToken)
    {
        HashSet<SliverIndex> expected =
            [.. _held.Keys, .. _running.Where(static request => !request.IsSlow).SelectMany(static request => request.Sources)];
        List<SymbolSource> next = [];
        for (LinkedListNode<SymbolSource>? node = _waiting.First; node is not null && expected.Count < lost.Needed;)
        {
            LinkedListNode<SymbolSource> candidate = node;
            node = node.Next;
            if (!expected.Add(candidate.Value.Index))
                continue;
            next.Add(candidate.Value);
            _waiting.Remove(candidate);
        }

        foreach (IGrouping<Uri, SymbolSource> group in next.GroupBy(static source => source.Node.Url))
        {
            CommitteeMember holder = group.First().Node;
            foreach (SliverIndex[] chunk in group.Select(static source => source.Index).Chunk(SymbolsPerRequest))
                _running.Add(new Request(holder, chunk, fetcher.FetchAsync(holder, chunk, cancellationToken)));
        }
    }

    private sealed class Request(CommitteeMember node, SliverIndex[] sources, Task<IReadOnlyList<GeneralRecoverySymbol>> answer)
    {
        public CommitteeMember Node => node;

        public SliverIndex[] Sources => sources;

        public Task<IReadOnlyList<GeneralRecoverySymbol>> Answer => answer;

        public bool IsSlow { get; set; }
    }
}

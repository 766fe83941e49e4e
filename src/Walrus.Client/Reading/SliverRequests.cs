using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>A sliver, and a node that should hold it.</summary>
internal readonly record struct SliverSource(SliverIndex Index, CommitteeMember Node);

/// <summary>
/// Collects data from a number of distinct slivers, batching the requests by node. It requests only as many slivers as are needed, replaces
/// those that fail, and hedges those that are slow. An instance runs once.
/// </summary>
/// <typeparam name="T">The data that one sliver provides. Unused data is disposed if it is disposable.</typeparam>
/// <param name="collected">Receives the data, which the caller owns whatever the outcome. It may already have entries.</param>
/// <param name="needed">The number of entries at which the collection is complete.</param>
/// <param name="sources">The sources in order of preference. A sliver may have several.</param>
internal sealed class SliverRequests<T>(
    Dictionary<SliverIndex, T> collected, int needed, IEnumerable<SliverSource> sources, TimeProvider time)
{
    private readonly List<SliverSource> _waiting = [.. sources];
    private readonly List<Request> _running = [];

    /// <summary>Sends one request. The response may omit slivers that the node lacks.</summary>
    public required Func<CommitteeMember, SliverIndex[], CancellationToken, Task<IReadOnlyList<T>>> Fetch { get; init; }

    public required Func<T, SliverIndex> IndexOf { get; init; }

    public required int SliversPerRequest { get; init; }

    /// <summary>The time without any response after which the pending requests are hedged.</summary>
    public required TimeSpan SlowAfter { get; init; }

    /// <summary>The maximum number of slivers in transit, not counting slow requests.</summary>
    public int MaxPending { get; init; } = int.MaxValue;

    /// <summary>
    /// How much longer to wait for slow requests that cannot be hedged. A caller that has an alternative sets this, and the run then also
    /// ends as soon as too few sources remain. Otherwise every source is tried until its request times out.
    /// </summary>
    public TimeSpan? Patience { get; init; }

    /// <summary>The errors of the requests that failed.</summary>
    public List<StorageNodeException> Failures { get; init; } = [];

    private bool HasTooFewSources => collected.Count + _running.Sum(static request => request.Slivers.Length) + _waiting.Count < needed;

    /// <summary>Returns whether enough data was collected.</summary>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            while (collected.Count < needed)
            {
                if (Patience is not null && HasTooFewSources)
                    return false;
                SendRequests(stop.Token);
                if (_running.Count == 0 || !await WaitAsync(cancellationToken).ConfigureAwait(false))
                    return false;
            }

            return true;
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await DiscardLateResponsesAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Requests the slivers that are still needed. Pending requests are assumed to succeed, unless they are slow.</summary>
    private void SendRequests(CancellationToken cancellationToken)
    {
        HashSet<SliverIndex> pending = [.. _running.Where(static request => !request.IsSlow).SelectMany(static request => request.Slivers)];
        int wanted = Math.Min(needed - collected.Count, MaxPending);
        List<SliverSource> next = [];
        _waiting.RemoveAll(TryChoose);
        foreach (IGrouping<ObjectId, SliverSource> share in next.GroupBy(static source => source.Node.NodeId))
        {
            CommitteeMember node = share.First().Node;
            foreach (SliverIndex[] slivers in share.Select(static source => source.Index).Chunk(SliversPerRequest))
                _running.Add(new Request(node, slivers, Fetch(node, slivers, cancellationToken)));
        }

        bool TryChoose(SliverSource source)
        {
            if (pending.Count >= wanted || collected.ContainsKey(source.Index) || !pending.Add(source.Index))
                return false;
            next.Add(source);
            return true;
        }
    }

    /// <summary>Takes the next responses, or marks the pending requests as slow. Returns false when the patience has run out.</summary>
    private async Task<bool> WaitAsync(CancellationToken cancellationToken)
    {
        TimeSpan? lastWait = _running.TrueForAll(static request => request.IsSlow) ? Patience : null;
        Task any = Task.WhenAny(_running.Select(static request => request.Response));
        await any.WaitAsync(lastWait ?? SlowAfter, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        List<Request> completed = _running.FindAll(static request => request.Response.IsCompleted);
        foreach (Request request in completed)
            await TakeAsync(request).ConfigureAwait(false);
        if (completed.Count > 0)
            return true;

        // The requests keep running, because they may still succeed.
        foreach (Request request in _running)
        {
            request.IsSlow = true;
            Postpone(request.Node);
        }

        return lastWait is null;
    }

    private async Task TakeAsync(Request request)
    {
        _running.Remove(request);
        try
        {
            IReadOnlyList<T> response = await request.Response.ConfigureAwait(false);
            foreach (T data in response)
            {
                if (collected.Count == needed || !collected.TryAdd(IndexOf(data), data))
                    (data as IDisposable)?.Dispose();
            }

            if (response.Count == 0)
                Postpone(request.Node);
        }
        catch (StorageNodeException exception)
        {
            Failures.Add(exception);

            // A node that lacks some slivers may have others. A node that is down or dishonest is not queried again.
            if (exception is StorageNodeRefusedException { IsTransient: false })
                Postpone(request.Node);
            else
                RemoveSources(request.Node);
        }
    }

    private void Postpone(CommitteeMember node) => _waiting.AddRange(RemoveSources(node));

    private List<SliverSource> RemoveSources(CommitteeMember node)
    {
        List<SliverSource> removed = _waiting.FindAll(IsOnNode);
        _waiting.RemoveAll(IsOnNode);
        return removed;

        bool IsOnNode(SliverSource source) => source.Node.NodeId == node.NodeId;
    }

    private async Task DiscardLateResponsesAsync()
    {
        foreach (Task<IReadOnlyList<T>> late in _running.Select(static request => request.Response))
        {
            await ((Task)late).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (late.IsCompletedSuccessfully)
                (await late.ConfigureAwait(false)).OfType<IDisposable>().DisposeAll();
        }
    }

    private sealed record Request(CommitteeMember Node, SliverIndex[] Slivers, Task<IReadOnlyList<T>> Response)
    {
        public bool IsSlow { get; set; }
    }
}

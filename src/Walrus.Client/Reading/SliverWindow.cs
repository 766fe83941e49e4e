using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>Fetches consecutive primary slivers in order, a few ahead of the reader.</summary>
internal sealed class SliverWindow : IAsyncDisposable
{
    private readonly SliverFetcher _fetcher;
    private readonly TimeProvider _time;
    private readonly SliverIndex _last;
    private readonly int _width;
    private readonly CancellationTokenSource _stop = new();
    private readonly Queue<Fetch> _ahead = new();
    private Fetch? _held;
    private int _next;

    /// <summary>A window over the slivers from <paramref name="first"/> to <paramref name="last"/>; fetching starts at once.</summary>
    /// <param name="fetcher">Where they come from.</param>
    /// <param name="time">The clock.</param>
    /// <param name="first">The first one, which is taken first.</param>
    /// <param name="last">The last one.</param>
    /// <param name="width">How many are fetched ahead.</param>
    /// <param name="holdLast">Whether the last one is fetched now and kept until its turn.</param>
    public SliverWindow(SliverFetcher fetcher, TimeProvider time, SliverIndex first, SliverIndex last, int width, bool holdLast)
    {
        _fetcher = fetcher;
        _time = time;
        _last = last;
        _width = width;
        _next = first.Value;
        FetchAhead();
        if (holdLast)
            _held = _next > last.Value ? _ahead.Last() : Start([last]).Single();
    }

    /// <summary>Whether the next sliver can be taken without waiting.</summary>
    public bool IsNextReady => _ahead.TryPeek(out Fetch? head) && head.Sliver.IsCompletedSuccessfully;

    /// <summary>The last sliver, once all under way have come and as long as it has not been taken; null if it is not held.</summary>
    public async Task<FetchedSliver?> PeekLastAsync() => _held is null ? null : await _held.Sliver.ConfigureAwait(false);

    /// <summary>Waits until everything under way has come or failed, or one is slow.</summary>
    /// <returns>Whether everything has come.</returns>
    public async Task<bool> SettleAsync(CancellationToken cancellationToken)
    {
        Fetch[] underWay = UnderWay();
        Task all = Task.WhenAll(underWay.Select(fetch => fetch.Sliver));
        await WaitAsync(all, underWay.Min(fetch => _fetcher.SlowAfter(fetch.Index, Axis.Primary)), cancellationToken).ConfigureAwait(false);
        return all.IsCompletedSuccessfully;
    }

    /// <summary>The next sliver, which the caller disposes; null when it failed or is slow.</summary>
    public async Task<FetchedSliver?> TakeAsync(CancellationToken cancellationToken)
    {
        Fetch head = _ahead.Peek();
        cancellationToken.ThrowIfCancellationRequested();
        if (!head.Sliver.IsCompleted)
            await WaitAsync(head.Sliver, _fetcher.SlowAfter(head.Index, Axis.Primary), cancellationToken).ConfigureAwait(false);
        // Other slivers in flight may still arrive, and are just as useful for rebuilding the blob.
        if (head.Sliver.IsCompleted && !head.Sliver.IsCompletedSuccessfully)
            await SettleAsync(cancellationToken).ConfigureAwait(false);
        if (!head.Sliver.IsCompletedSuccessfully)
            return null;
        _ahead.Dequeue();
        if (head == _held)
            _held = null;
        FetchAhead();
        return await head.Sliver.ConfigureAwait(false);
    }

    /// <summary>Takes every sliver that has come, and stops the others.</summary>
    public async Task<List<FetchedSliver>> TakeAllAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        List<FetchedSliver> come = [];
        foreach (Fetch fetch in UnderWay())
        {
            await ((Task)fetch.Sliver).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (fetch.Sliver.IsCompletedSuccessfully)
                come.Add(await fetch.Sliver.ConfigureAwait(false));
        }

        _ahead.Clear();
        _held = null;
        return come;
    }

    /// <summary>Stops what is under way and gives back what has come.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (FetchedSliver sliver in await TakeAllAsync().ConfigureAwait(false))
            sliver.Dispose();
        _stop.Dispose();
    }

    private async Task WaitAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // How it ended is asked afterwards.
        await task.WaitAsync(timeout, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private void FetchAhead()
    {
        int remaining = _last.Value + 1 - _next, count = Math.Min(_width - _ahead.Count, remaining);
        // Waits for room for a whole bundle; otherwise every sliver that is taken would cause a request of its own.
        if (count == 0 || count < Math.Min(remaining, Math.Min(_width / 2, _fetcher.SliversPerRequest(Axis.Primary))))
            return;
        Fetch? held = count == remaining ? _held : null;
        int toFetch = held is null ? count : count - 1;
        IEnumerable<SliverIndex> indices = Enumerable.Range(_next, toFetch).Select(static index => new SliverIndex(index));
        foreach (Fetch fetch in Start(indices))
            _ahead.Enqueue(fetch);
        if (held is not null)
            _ahead.Enqueue(held);
        _next += count;
    }

    private Fetch[] Start(IEnumerable<SliverIndex> indices) =>
    [
        .. _fetcher.Group(indices, Axis.Primary)
            .SelectMany(group =>
                group.Zip(_fetcher.FetchGroup(group, Axis.Primary, _stop.Token), static (index, sliver) => new Fetch(index, sliver)))
            .OrderBy(static fetch => fetch.Index.Value),
    ];

    private Fetch[] UnderWay() => _held is null || _ahead.Contains(_held) ? [.. _ahead] : [.. _ahead, _held];

    private sealed record Fetch(SliverIndex Index, Task<FetchedSliver> Sliver);
}

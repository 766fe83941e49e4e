using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>Fetches consecutive primary slivers in order, a few ahead of the reader, and recovers those that fail or are slow.</summary>
internal sealed class SliverWindow : IAsyncDisposable
{
    private readonly SliverFetcher _fetcher;
    private readonly TimeProvider _time;
    private readonly SliverIndex _last;
    private readonly int _width;
    private readonly Queue<Fetch> _ahead = new();
    private Fetch? _held;
    private int _next;

    /// <summary>Creates a window from <paramref name="first"/> to <paramref name="last"/>, and starts fetching immediately.</summary>
    /// <param name="fetcher">Fetches the slivers.</param>
    /// <param name="last">The last sliver, inclusive.</param>
    /// <param name="width">The number of slivers to prefetch.</param>
    /// <param name="holdLast">Whether to fetch the last sliver immediately, and hold it until it is needed.</param>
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
    public bool IsNextReady => _ahead.TryPeek(out Fetch? head) && head.HasCome;

    /// <summary>
    /// Returns the prefetched last sliver without removing it, or null if there is none. The window must have been filled.
    /// </summary>
    public async Task<FetchedSliver?> PeekLastAsync() => _held is null ? null : await _held.Sliver.ConfigureAwait(false);

    private CrossingRecovery Recovery => field ??= _fetcher.CreateRecovery(_time);

    /// <summary>
    /// Whether to rebuild the blob instead of recovering missing slivers. Once most rows of a short blob are fetched, a few parity slivers
    /// cost less than symbols from two thirds of the shards.
    /// </summary>
    public bool IsRebuildCheaper { get; init; }

    /// <summary>Whether a recovery may add slivers beyond the window's width.</summary>
    public bool MayOverfill { get; init; }

    /// <summary>Waits for all pending fetches.</summary>
    /// <returns>Whether every sliver was fetched or recovered.</returns>
    public async Task<bool> FillAsync(CancellationToken cancellationToken)
    {
        Fetch[] underWay = UnderWay();
        await SettleAsync(underWay, cancellationToken).ConfigureAwait(false);
        foreach (Fetch fetch in underWay)
        {
            if (!fetch.HasCome && !await TryRecoverFromAsync(fetch.Index, cancellationToken).ConfigureAwait(false))
                return false;
        }

        return true;
    }

    /// <summary>
    /// Takes the next sliver, which the caller disposes. Returns null if it can be neither fetched in time nor recovered.
    /// </summary>
    public async Task<FetchedSliver?> TakeAsync(CancellationToken cancellationToken)
    {
        Fetch head = _ahead.Peek();
        cancellationToken.ThrowIfCancellationRequested();
        if (!head.Sliver.IsCompleted)
            await SettleAsync([head], cancellationToken).ConfigureAwait(false);
        if (!head.HasCome)
        {
            // Wait to learn which adjacent slivers are missing too. The slivers that arrive are also useful for a rebuild.
            await SettleAsync(UnderWay(), cancellationToken).ConfigureAwait(false);
            if (!head.HasCome && !await TryRecoverFromAsync(head.Index, cancellationToken).ConfigureAwait(false))
                return null;
        }

        _ahead.Dequeue();
        if (head == _held)
            _held = null;
        FetchAhead();
        return await head.Sliver.ConfigureAwait(false);
    }

    /// <summary>Yields slivers until one is unavailable. Another thread reads ahead by the width of the window.</summary>
    public async IAsyncEnumerable<FetchedSliver> TakeAheadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Channel<FetchedSliver> ready = Channel.CreateBounded<FetchedSliver>(_width);
        Task taking = Task.Run(() => TakeIntoAsync(ready.Writer, stop.Token), CancellationToken.None);
        try
        {
            await foreach (FetchedSliver sliver in ready.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
                yield return sliver;
            await taking.ConfigureAwait(false);
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await taking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            while (ready.Reader.TryRead(out FetchedSliver? unused))
                unused.Dispose();
        }
    }

    /// <summary>Takes every sliver that has arrived, and cancels the other fetches.</summary>
    public async Task<List<FetchedSliver>> TakeAllAsync()
    {
        await StopAsync(UnderWay()).ConfigureAwait(false);
        List<FetchedSliver> come = [];
        foreach (Fetch fetch in UnderWay().Where(static fetch => fetch.HasCome))
            come.Add(await fetch.Sliver.ConfigureAwait(false));
        _ahead.Clear();
        _held = null;
        return come;
    }

    /// <summary>Cancels pending fetches and releases the fetched slivers.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (FetchedSliver sliver in await TakeAllAsync().ConfigureAwait(false))
            sliver.Dispose();
    }

    private async Task TakeIntoAsync(ChannelWriter<FetchedSliver> ready, CancellationToken cancellationToken)
    {
        try
        {
            // This is the only writer, so TryWrite cannot fail after WaitToWriteAsync.
            while (_ahead.Count > 0 && await ready.WaitToWriteAsync(cancellationToken).ConfigureAwait(false)
                && await TakeAsync(cancellationToken).ConfigureAwait(false) is { } sliver)
                ready.TryWrite(sliver);
        }
        finally
        {
            ready.Complete();
        }
    }

    /// <summary>Waits for the fetches to complete, and cancels slow fetches. Suspect nodes get a shorter timeout.</summary>
    private async Task SettleAsync(Fetch[] fetches, CancellationToken cancellationToken)
    {
        IEnumerable<Fetch[]> bySuspicion = fetches.Where(static fetch => !fetch.Sliver.IsCompleted)
            .GroupBy(fetch => _fetcher.IsSuspect(fetch.Index, Axis.Primary), static (_, alike) => alike.ToArray());
        await Task.WhenAll(bySuspicion.Select(SettleAlikeAsync)).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();

        async Task SettleAlikeAsync(Fetch[] alike)
        {
            Task all = Task.WhenAll(alike.Select(static fetch => fetch.Sliver));
            await all.WaitAsync(_fetcher.SlowAfter(alike[0].Index, Axis.Primary), _time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await StopAsync(alike).ConfigureAwait(false);
        }
    }

    private static async Task StopAsync(Fetch[] fetches)
    {
        foreach (Fetch fetch in fetches.Where(static fetch => !fetch.Sliver.IsCompleted))
            await fetch.Stop.CancelAsync().ConfigureAwait(false);
        foreach (Fetch fetch in fetches)
            await ((Task)fetch.Sliver).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Recovers a missing sliver together with its missing neighbours. No fetch may be pending.</summary>
    private async Task<bool> TryRecoverFromAsync(SliverIndex first, CancellationToken cancellationToken)
    {
        if (IsRebuildCheaper)
            return false;
        int end = first.Value + Recovery.BatchWidth(Axis.Primary);
        if (MayOverfill && first.Value < _next)
            AddKnownLosses(end);
        Fetch[] lost = Array.FindAll(UnderWay(), fetch => !fetch.HasCome && fetch.Index >= first && fetch.Index.Value < end);
        SliverIndex[] rows = Array.ConvertAll(lost, static fetch => fetch.Index);
        if (await Recovery.TryRecoverAsync(rows, Axis.Primary, cancellationToken).ConfigureAwait(false) is not { } recovered)
            return false;
        foreach ((Fetch fetch, FetchedSliver sliver) in lost.Zip(recovered))
            fetch.Sliver = Task.FromResult(sliver);
        return true;
    }

    /// <summary>Extends the window by the following slivers whose nodes are down, so that one batch recovers them all.</summary>
    private void AddKnownLosses(int end)
    {
        Task<FetchedSliver> skipped = Task.FromCanceled<FetchedSliver>(new CancellationToken(canceled: true));
        for (end = Math.Min(end, _last.Value); _next < end && _fetcher.Skips(new SliverIndex(_next), Axis.Primary); _next++)
            _ahead.Enqueue(new Fetch(new SliverIndex(_next), skipped, new CancellationTokenSource()));
    }

    private void FetchAhead()
    {
        int remaining = _last.Value + 1 - _next, count = Math.Min(_width - _ahead.Count, remaining);
        // Wait until there is room for a whole bundle. Otherwise each sliver that is taken would trigger its own request.
        if (count <= 0 || count < Math.Min(remaining, Math.Min(_width / 2, _fetcher.SliversPerRequest(Axis.Primary))))
            return;
        Fetch? held = count == remaining ? _held : null;
        int toFetch = held is null ? count : count - 1;
        foreach (Fetch fetch in Start(SliverIndices.Between(_next, _next + toFetch)))
            _ahead.Enqueue(fetch);
        if (held is not null)
            _ahead.Enqueue(held);
        _next += count;
    }

    private Fetch[] Start(IEnumerable<SliverIndex> indices) =>
        [.. _fetcher.Group(indices, Axis.Primary).SelectMany(StartGroup).OrderBy(static fetch => fetch.Index.Value)];

    private IEnumerable<Fetch> StartGroup(SliverIndex[] group)
    {
        // This source has no timer and no linked token, so it does not need to be disposed.
        CancellationTokenSource stop = new();
        return group.Zip(_fetcher.FetchGroup(group, Axis.Primary, stop.Token), (index, sliver) => new Fetch(index, sliver, stop));
    }

    private Fetch[] UnderWay() => _held is null || _ahead.Contains(_held) ? [.. _ahead] : [.. _ahead, _held];

    private sealed class Fetch(SliverIndex index, Task<FetchedSliver> sliver, CancellationTokenSource stop)
    {
        public CancellationTokenSource Stop => stop;

        public SliverIndex Index => index;

        public Task<FetchedSliver> Sliver { get; set; } = sliver;

        public bool HasCome => Sliver.IsCompletedSuccessfully;
    }
}

internal static class SliverIndices
{
    /// <summary>Enumerates the indices from <paramref name="first"/> up to, but not including, <paramref name="end"/>.</summary>
    public static IEnumerable<SliverIndex> Between(int first, int end) =>
        Enumerable.Range(first, end - first).Select(static index => new SliverIndex(index));
}

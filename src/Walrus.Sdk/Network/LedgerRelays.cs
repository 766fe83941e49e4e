using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Ledger.Networks;

namespace Walrus.Sdk;

/// <summary>
/// The servers that relay proofs and node addresses to a verifying client: its gateway or, while the gateway is unreachable, the storage
/// nodes. The client knows the nodes of the genesis and of the last committee it saw. It verifies every response, so it can use any of
/// them.
/// </summary>
internal sealed class LedgerRelays(GatewayConnection gateway, IStorageNodeConnector connector, Genesis genesis)
{
    private static readonly TimeSpan NextNodeDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan GatewayTimeout = TimeSpan.FromSeconds(10);

    private volatile (Uri Url, ReadOnlyMemory<byte> Key)[] _committee = [];

    /// <summary>Remembers the addresses of the current committee.</summary>
    public void Learn(IEnumerable<(Uri Url, ReadOnlyMemory<byte> Key)> nodes) => _committee = [.. nodes];

    /// <summary>
    /// Queries the gateway, and falls back to the first valid response from a node. If there is none, the gateway's result is used.
    /// </summary>
    public async Task<T> QueryAsync<T>(Func<GatewayConnection, CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<T> first = ask(gateway, done.Token);
        await ((Task)first.WaitAsync(GatewayTimeout, cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (cancellationToken.IsCancellationRequested || (first.IsCompleted && !IsAway(first.Exception?.InnerException)))
            return await first.ConfigureAwait(false);

        List<Task> running = first.IsCompleted ? [] : [first];
        using IEnumerator<GatewayConnection> nodes = Nodes().GetEnumerator();
        for (bool hasMore = nodes.MoveNext(); hasMore || running.Count > 0; hasMore = hasMore && nodes.MoveNext())
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (hasMore)
                running.Add(ask(nodes.Current, done.Token));
            Task pause = Task.Delay(hasMore ? NextNodeDelay : Timeout.InfiniteTimeSpan, done.Token);
            Task ended = await Task.WhenAny([.. running, pause]).ConfigureAwait(false);
            if (running.Remove(ended) && ended is Task<T> { IsCompletedSuccessfully: true } answer)
            {
                await done.CancelAsync().ConfigureAwait(false);
                return await answer.ConfigureAwait(false);
            }
        }

        return await first.ConfigureAwait(false);
    }

    /// <summary>Whether the connection failed, a proxy could not reach the gateway, or the URL belongs to a storage node.</summary>
    private static bool IsAway(Exception? failure) => failure
        is HttpRequestException
        or LedgerApiException { Code: null, InnerException: HttpRequestException or IOException }
        or LedgerApiException { Code: >= System.Net.HttpStatusCode.BadGateway, Reason: null }
        or WalrusException { InnerException: LedgerApiException { Reason: LedgerApiException.NotAGateway } };

    private IEnumerable<GatewayConnection> Nodes()
    {
        // The client's own URL may belong to a node, which lists the committee at a different route.
        yield return new GatewayConnection(gateway.Http, gateway.Options);
        var founders = genesis.Nodes.Where(static node => Uri.IsWellFormedUriString(node.Url, UriKind.Absolute))
            .Select(static node => (Url: new Uri(node.Url), Key: node.NetworkKey));
        foreach ((Uri url, ReadOnlyMemory<byte> key) in _committee.Concat(founders).DistinctBy(static node => node.Url))
        {
            Uri address = key.IsEmpty ? url : new UriBuilder(url) { Scheme = Uri.UriSchemeHttps }.Uri;
            HttpClient http = new(connector.HandlerFor(address, key), disposeHandler: false) { BaseAddress = address };
            yield return new GatewayConnection(http, gateway.Options);
        }
    }
}

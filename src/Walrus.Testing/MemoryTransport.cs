using System.Collections.Concurrent;
using System.Net.Sockets;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Transport;

namespace Walrus.Testing;

/// <summary>
/// An in-memory transport for storage nodes, which serves the same endpoints without ports. All silos of a test network share it.
/// </summary>
internal sealed class MemoryTransport : INodeTransport
{
    private readonly ConcurrentDictionary<string, HttpMessageHandler> _open = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _partitioned = new(StringComparer.Ordinal);

    public HttpMessageHandler HandlerFor(Uri nodeUrl) => new RoutingHandler(_ => Connect(nodeUrl.Authority));

    public void Configure(IWebHostBuilder web, HostedNode node) => web.UseTestServer();

    public void Opened(HostedNode node, IServiceProvider application) =>
        _open[node.Node.Url.Authority] = ((TestServer)application.GetRequiredService<IServer>()).CreateHandler();

    public void Closing(HostedNode node) => _open.TryRemove(node.Node.Url.Authority, out _);

    public void SetPartitioned(Uri nodeUrl, bool isPartitioned) => _partitioned[nodeUrl.Authority] = isPartitioned;

    private HttpMessageHandler Connect(string authority) =>
        _open.TryGetValue(authority, out HttpMessageHandler? handler) && !_partitioned.GetValueOrDefault(authority)
            ? handler
            : throw new HttpRequestException(
                HttpRequestError.ConnectionError, $"Connection refused ({authority})",
                new SocketException((int)SocketError.ConnectionRefused));
}

/// <summary>Resolves the server again for each request, like a real connection, so that the handler survives server restarts.</summary>
internal sealed class RoutingHandler(Func<Uri, HttpMessageHandler> connect) : HttpMessageHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using HttpMessageInvoker invoker = new(connect(request.RequestUri!), disposeHandler: false);
        return await invoker.SendAsync(request, cancellationToken);
    }
}

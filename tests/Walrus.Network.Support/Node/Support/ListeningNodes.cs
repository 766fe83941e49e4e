using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Transport;

namespace Walrus.Network.Support.Node.Support;

/// <summary>Runs the server's own transport on free loopback ports, so that tests call the nodes over real HTTP.</summary>
internal sealed class ListeningNodes : INodeTransport, IDisposable
{
    private readonly SocketTransport _sockets = new();
    private readonly ConcurrentDictionary<Uri, IServiceProvider> _applications = new();

    /// <summary>The endpoint for the next node that starts, or null for a free port.</summary>
    public IPEndPoint? NextEndpoint { get; set; }

    /// <summary>Returns the listening address of the node that is registered with the given URL.</summary>
    public Uri AddressOf(Uri nodeUrl) => LoopbackAddressOf(_applications[nodeUrl]);

    /// <summary>Returns the routes of the node that is registered with the given URL.</summary>
    public EndpointDataSource RoutesOf(Uri nodeUrl) => _applications[nodeUrl].GetRequiredService<EndpointDataSource>();

    public HttpMessageHandler HandlerFor(Uri nodeUrl) => _sockets.HandlerFor(nodeUrl);

    public void Configure(IWebHostBuilder web, HostedNode node) =>
        _sockets.Configure(web, node with { Endpoint = NextEndpoint ?? node.Endpoint });

    public void Opened(HostedNode node, IServiceProvider application) => _applications[node.Node.Url] = application;

    public void Closing(HostedNode node) => _sockets.Closing(node);

    public void Dispose() => _sockets.Dispose();

    /// <summary>Returns the loopback address that a web application listens on.</summary>
    public static Uri LoopbackAddressOf(IServiceProvider application) => new(application.GetRequiredService<IServer>().Features
        .Get<IServerAddressesFeature>()!.Addresses.Single(
            static address => address.StartsWith("http://127.0.0.1:", StringComparison.Ordinal)));
}

using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Gateway.Administration;
using Walrus.Network.Support.Node.Support;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Lifecycle;

/// <summary>Tests the case in which another program takes a node's port while the node is drained.</summary>
public sealed class TakenPortTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Resuming_a_node_fails_with_the_cause_while_its_port_is_in_use()
    {
        using ListeningNodes transport = new();
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4, Transport = transport });
        INodeAdministration nodes = network.Services(0).GetRequiredService<INodeAdministration>();
        await nodes.DrainAsync(0, Cancel);
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();
        transport.NextEndpoint = (IPEndPoint)other.LocalEndpoint;
        for (int attempt = 0; attempt < 2; attempt++)
        {
            NotSupportedException refused = await Assert.ThrowsAsync<NotSupportedException>(() => nodes.ResumeAsync(0, Cancel));
            Assert.StartsWith("Storage node 'node-0' cannot listen on ", refused.Message, StringComparison.Ordinal);
            Assert.Contains(new SocketException((int)SocketError.AddressAlreadyInUse).Message, refused.Message, StringComparison.Ordinal);
        }

        transport.NextEndpoint = null;
        await nodes.ResumeAsync(0, Cancel);
        Assert.Equal("running", (await nodes.ListAsync(Cancel))[0].State);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        using HttpResponseMessage health = await http.GetAsync(new Uri(transport.AddressOf(WalrusNetwork.UrlOf(0)), "/v1/health"), Cancel);
        Assert.Equal(HttpStatusCode.OK, health.StatusCode);
    }
}

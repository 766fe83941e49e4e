using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Walrus.Hosting.Silos;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class ReservedPortTests
{
    [Fact]
    public async Task The_port_stays_reserved_from_its_selection_until_the_silo_stops()
    {
        int port = 0;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(silo => silo.UseLocalhostClustering(port = ReservedPort.For(silo), gatewayPort: 0));
        using IHost host = builder.Build();
        Assert.True(IsTaken(port));

        await host.StartAsync();
        using (TcpClient peer = new() { LingerState = new LingerOption(true, 0) })
            await peer.ConnectAsync(IPAddress.Loopback, port);

        await host.StopAsync();
        await Until("the port is released", () => !IsTaken(port));
    }

    private static bool IsTaken(int port)
    {
        // Avoid ProtocolType.Tcp, for which .NET on Unix allows sharing the port with sockets that are not listening.
        using Socket other = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            other.Bind(new IPEndPoint(IPAddress.Any, port));
            return false;
        }
        catch (SocketException ex) when (ex.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
        {
            return true;
        }
    }
}

using System.Net;
using System.Net.Sockets;
using Walrus.Client.Http;

namespace Walrus.Client.Tests.Http;

public sealed class TcpConnectorTests : IDisposable
{
    private readonly List<Socket> _sockets = [];

    public void Dispose() => _sockets.ForEach(static socket => socket.Dispose());

    [Fact, LinuxOnly]
    public async Task Silent_and_refusing_addresses_do_not_hide_a_working_one()
    {
        IPEndPoint working = Listen(backlog: 10);
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));

        using Socket connected = await TcpConnector.ConnectToAnyAsync(
            [await ListenSilentlyAsync(), Refuse(), await ListenSilentlyAsync(), working], TimeProvider.System, limit.Token);

        Assert.Equal(working.Port, ((IPEndPoint)connected.RemoteEndPoint!).Port);
    }

    [Fact, LinuxOnly]
    public async Task Canceling_ends_the_attempts_on_silent_addresses()
    {
        using CancellationTokenSource caller = new();
        Task connecting = TcpConnector.ConnectToAnyAsync(
            [await ListenSilentlyAsync(), await ListenSilentlyAsync()], TimeProvider.System, caller.Token);

        await caller.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
    }

    [Fact, LinuxOnly]
    public async Task A_refusal_is_reported_if_no_address_works()
    {
        var failure = await Assert.ThrowsAsync<SocketException>(
            () => TcpConnector.ConnectToAnyAsync([Refuse(), Refuse()], TimeProvider.System, default));

        Assert.Equal(SocketError.ConnectionRefused, failure.SocketErrorCode);
    }

    [Fact]
    public void The_address_families_alternate()
    {
        string[] resolved = ["2001:db8::1", "2001:db8::2", "2001:db8::3", "192.0.2.1", "192.0.2.2"];

        IEnumerable<IPAddress> ordered = TcpConnector.AlternateFamilies(Array.ConvertAll(resolved, IPAddress.Parse));

        Assert.Equal("2001:db8::1 192.0.2.1 2001:db8::2 192.0.2.2 2001:db8::3", string.Join(' ', ordered));
    }

    private Socket CreateSocket()
    {
        _sockets.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        return _sockets[^1];
    }

    /// <summary>Reserves a port without listening on it.</summary>
    private IPEndPoint Refuse()
    {
        Socket socket = CreateSocket();
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return (IPEndPoint)socket.LocalEndPoint!;
    }

    private IPEndPoint Listen(int backlog)
    {
        IPEndPoint endpoint = Refuse();
        _sockets[^1].Listen(backlog);
        return endpoint;
    }

    /// <summary>Returns an endpoint that never responds. Its listen backlog is full, so Linux ignores new connections.</summary>
    private async Task<IPEndPoint> ListenSilentlyAsync()
    {
        IPEndPoint endpoint = Listen(backlog: 0);
        Socket listener = _sockets[^1];
        await CreateSocket().ConnectAsync(endpoint);
        Assert.True(listener.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead));
        return endpoint;
    }
}

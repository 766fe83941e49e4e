using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Walrus.Hosting.Silos;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class SiloPortTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, FreePorts.Take());
    private readonly FakeTimeProvider _time = new();
    private readonly SiloPort _port;

    public SiloPortTests()
    {
        _listener.Start();
        _port = new SiloPort((IPEndPoint)_listener.LocalEndpoint, _time);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _port.Dispose();
        _listener.Dispose();
    }

    [Fact]
    public async Task One_connection_serves_the_probes_until_it_is_too_old()
    {
        Assert.Equal(PortState.Open, await _port.ProbeAsync(Cancel));
        using Socket first = await _listener.AcceptSocketAsync(Cancel);
        await first.SendAsync("a greeting"u8.ToArray(), Cancel);
        for (int probe = 0; probe < 5; probe++)
            Assert.Equal(PortState.Open, await _port.ProbeAsync(Cancel));
        Assert.False(_listener.Pending());

        _time.Advance(SiloPort.ConnectionLife);

        Assert.Equal(PortState.Open, await _port.ProbeAsync(Cancel));
        await Until("there is a second connection", _listener.Pending);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task An_exit_is_noticed_while_the_connection_is_new(bool greets, bool resets)
    {
        Assert.Equal(PortState.Open, await _port.ProbeAsync(Cancel));
        using (Socket accepted = await _listener.AcceptSocketAsync(Cancel))
        {
            if (greets)
                await accepted.SendAsync("a greeting"u8.ToArray(), Cancel);
            accepted.LingerState = new LingerOption(resets, seconds: 0);
            _listener.Stop();
        }

        await Until("the port refuses", async () => await _port.ProbeAsync(Cancel) == PortState.Refused);
        Assert.Equal(PortState.Refused, await _port.ProbeAsync(Cancel));
    }
}

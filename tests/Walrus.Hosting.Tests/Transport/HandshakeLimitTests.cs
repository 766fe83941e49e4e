using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;
using Walrus.Hosting.Transport;

namespace Walrus.Hosting.Tests.Transport;

public sealed class HandshakeLimitTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ConnectionDelegate _listener;
    private int _handshakes;

    public HandshakeLimitTests() =>
        _listener = new HandshakeLimit(_time).Guard(_ => Task.FromResult(Interlocked.Increment(ref _handshakes)));

    [Fact]
    public async Task A_flood_gets_its_burst_at_once_and_a_few_more_in_turn()
    {
        Task flood = ConnectAsync("192.0.2.1", times: 600);
        Assert.Equal(HandshakeLimit.Burst, _handshakes);
        _time.Advance(HandshakeLimit.MaxWait);
        await flood;
        Assert.Equal(HandshakeLimit.Burst + (3 * HandshakeLimit.PerSecond), _handshakes);
    }

    [Fact]
    public async Task A_flood_takes_nothing_from_other_addresses_or_from_this_machine()
    {
        Task flood = ConnectAsync("192.0.2.1", times: 600);
        await ConnectAsync("192.0.2.2", times: HandshakeLimit.Burst);
        await ConnectAsync("::ffff:127.0.0.1", times: 600);
        Assert.Equal((2 * HandshakeLimit.Burst) + 600, _handshakes);
        _time.Advance(HandshakeLimit.MaxWait);
        await flood;
    }

    private Task ConnectAsync(string address, int times) => Task.WhenAll(Enumerable.Range(0, times).Select(async _ =>
    {
        DefaultConnectionContext connection = new() { RemoteEndPoint = new IPEndPoint(IPAddress.Parse(address), port: 40_000) };
        await _listener(connection);
    }));
}

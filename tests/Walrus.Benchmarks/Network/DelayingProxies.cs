using System.Net;
using System.Net.Sockets;

namespace Walrus.Benchmarks.Network;

/// <summary>TCP proxies on loopback that delay each short request by a full round trip.</summary>
internal sealed class DelayingProxies(TimeSpan roundTrip) : IDisposable
{
    private readonly List<TcpListener> _listeners = [];
    private int _delayed;

    /// <summary>The number of requests delayed so far.</summary>
    public int Delayed => _delayed;

    /// <summary>Starts a proxy for the target port, and returns the port on which the proxy listens.</summary>
    public int Add(int target)
    {
        TcpListener listener = new(IPAddress.Loopback, 0);
        _listeners.Add(listener);
        listener.Start();
        _ = AcceptAsync(listener, target);
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    public void Dispose() => _listeners.ForEach(static listener => listener.Dispose());

    /// <summary>Accepts connections until the listener is disposed.</summary>
    private async Task AcceptAsync(TcpListener listener, int target)
    {
        while (true)
            _ = ForwardAsync(await listener.AcceptTcpClientAsync(), target);
    }

    private async Task ForwardAsync(TcpClient accepted, int target)
    {
        using TcpClient client = accepted, server = new() { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, target);
        await Task.WhenAny(DelayAsync(client.GetStream(), server.GetStream()), server.GetStream().CopyToAsync(client.GetStream()));
    }

    private async Task DelayAsync(NetworkStream source, NetworkStream target)
    {
        byte[] buffer = new byte[16 << 10];
        while (await source.ReadAsync(buffer) is > 0 and var length)
        {
            using PeriodicTimer travel = new(roundTrip);
            await travel.WaitForNextTickAsync();
            Interlocked.Increment(ref _delayed);
            await target.WriteAsync(buffer.AsMemory(0, length));
        }
    }
}

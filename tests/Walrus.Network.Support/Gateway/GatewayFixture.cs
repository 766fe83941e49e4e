using Walrus.Testing;

namespace Walrus.Network.Support.Gateway;

/// <summary>A small network whose gateway the tests share.</summary>
public sealed class GatewayFixture : IAsyncLifetime
{
    public WalrusNetwork Network { get; private set; } = null!;

    public HttpClient Http => Socket.Http;

    /// <summary>The same gateway on a real socket, so that paths and headers are encoded as they are on the wire.</summary>
    internal SocketGateway Socket { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 3 });
        Socket = await SocketGateway.StartAsync(Network);
    }

    public async ValueTask DisposeAsync()
    {
        await Socket.DisposeAsync();
        await Network.DisposeAsync();
    }

    public static byte[] Bytes(int seed, int length)
    {
        byte[] bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}

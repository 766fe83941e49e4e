using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using Walrus.Client.StorageNodes;
using Walrus.Core.Signatures;

namespace Walrus.Client.Tests.StorageNodes;

public sealed class BatchingSslStreamTests : IAsyncLifetime
{
    private CountingStream _connection = null!;
    private Stream _client = null!;
    private SslStream _server = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(listener.LocalEndpoint, Cancel);
        _connection = new CountingStream(socket);
        _server = new SslStream(new NetworkStream(await listener.AcceptSocketAsync(Cancel), ownsSocket: true));
        NetworkKey key = NetworkKey.FromSeed(RandomNumberGenerator.GetBytes(32));
        Task accepted = _server.AuthenticateAsServerAsync(new() { ServerCertificateContext = key.CreateCertificate("node.test") }, Cancel);
        _client = await new PinnedTls(key.PublicKey, warn: null).SecureAsync(_connection, new DnsEndPoint("node.test", 1), Cancel);
        await accepted;
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Theory, Scenario]
    [InlineData(1, 1)]
    [InlineData(200_000, 1)]
    [InlineData(1_000_000, 5)]
    public async Task Write_is_batched_and_flushed_automatically_while_a_read_is_pending(int length, int maxSends)
    {
        byte[] sent = RandomNumberGenerator.GetBytes(length), received = new byte[length], echoed = new byte[length];
        Task echo = _client.ReadExactlyAsync(echoed, Cancel).AsTask();
        int before = _connection.Sends;
        await Task.WhenAll(_client.WriteAsync(sent, Cancel).AsTask(), _server.ReadExactlyAsync(received, Cancel).AsTask())
            .WaitAsync(TimeSpan.FromMinutes(1), Cancel);
        Assert.InRange(_connection.Sends - before, 1, maxSends);

        await _server.WriteAsync(received, Cancel);
        await echo;
        Assert.Equal(sent, echoed);
    }

    [Fact]
    public async Task Pending_read_can_be_cancelled()
    {
        using CancellationTokenSource giveUp = new();
        Task read = _client.ReadAsync(new byte[1], giveUp.Token).AsTask();
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read);
    }

    [Fact]
    public async Task Zero_byte_read_completes_when_the_server_closes_the_connection()
    {
        Task<int> idle = _client.ReadAsync(Memory<byte>.Empty, Cancel).AsTask();
        Assert.False(idle.IsCompleted);
        await _server.DisposeAsync();
        Assert.Equal(0, await idle);
    }

    [Fact]
    public async Task Disposing_closes_the_socket_and_ends_a_read()
    {
        Task read = _client.ReadExactlyAsync(new byte[1], Cancel).AsTask();
        await _client.DisposeAsync();
        Assert.False(_connection.CanRead);
        await Assert.ThrowsAnyAsync<IOException>(() => read);
    }

    private sealed class CountingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public int Sends { get; private set; }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Sends++;
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}

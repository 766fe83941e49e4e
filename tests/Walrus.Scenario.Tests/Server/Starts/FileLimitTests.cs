using System.Net;
using System.Net.Sockets;

namespace Walrus.Scenario.Tests.Server.Starts;

[Needs(Tool.Shell)]
public sealed class FileLimitTests
{
    private const int MaxFiles = 1024;

    [Fact]
    [Suite(Suite.Crashes)]
    public async Task Uploads_succeed_when_idle_connections_exceed_the_open_file_limit()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(ports, data.Path, "--nodes", "4", "--shards", "10"),
            environment: null, ports.Gateway, maxFiles: MaxFiles);
        List<Socket> idle = [.. Enumerable.Range(0, MaxFiles + 100).Select(static _ => new Socket(SocketType.Stream, ProtocolType.Tcp))];
        try
        {
            foreach (Socket socket in idle)
            {
                await socket.ConnectAsync(IPAddress.Loopback, ports.Gateway);
                await socket.SendAsync("GET /status HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray());
                Assert.NotEqual(0, await socket.ReceiveAsync(new byte[1024]));
            }

            WalrusTestClient client = new(server.Gateway);
            byte[] blob = [1, 2, 3];
            Assert.Equal(blob, await client.ReadAsync((await client.StoreAsync(blob, epochs: 1)).BlobId));
        }
        finally
        {
            idle.ForEach(static socket => socket.Dispose());
        }
    }
}

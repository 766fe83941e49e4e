using System.Net;
using System.Net.Sockets;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Testing;

namespace Walrus.Server.Tests;

public sealed class PortChangeTests
{
    [Fact]
    public async Task Nodes_on_new_ports_update_the_ledger_and_serve_uploads_and_reads()
    {
        using TemporaryFolder data = new();
        ServerPorts before = ServerPorts.Find(), after = ServerPorts.Find();
        BlobId id;
        await using (HostedServer server = await HostedServer.StartAsync(before, data.Path, "--nodes", "4", "--shards", "10"))
        {
            id = (await new WalrusTestClient(server.Gateway).StoreAsync(new byte[500], epochs: 5)).BlobId;
            await server.StopAsync();
        }

        // A node with an empty disk requests slivers from the others as soon as it starts.
        Directory.Delete(Path.Combine(data.Path, "slivers", "node-3"), recursive: true);
        // The old port may now belong to another network or, as here, to a program that does not respond.
        using TcpListener other = new(IPAddress.Loopback, before.NodeBase);
        other.Start();
        await using HostedServer moved = await HostedServer.StartAsync(after, data.Path);
        LedgerInfo info = await new LedgerClient(moved.Gateway).GetInfoAsync();
        Assert.Equal(Enumerable.Range(after.NodeBase, 4), info.Members.Select(static member => member.Url.Port).Order());
        WalrusTestClient client = new(moved.Gateway);
        Assert.Equal(500, (await client.ReadAsync(id)).Length);
        await client.StoreAsync(new byte[600], epochs: 5);
        Assert.False(other.Pending());
        await moved.StopAsync();
    }
}

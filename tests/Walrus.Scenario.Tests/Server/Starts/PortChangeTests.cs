using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.Starts;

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

    [Fact]
    public async Task A_node_on_a_new_port_starts_while_the_ledger_is_unreachable_and_updates_it_later()
    {
        using TemporaryFolder data = new();
        ServerPorts before = ServerPorts.Find(), after = ServerPorts.Find();
        await (await HostedServer.StartAsync(before, data.Path, "--nodes", "1", "--shards", "10")).StopAsync();
        TaskCompletionSource isBack = new();

        await using HostedServer moved = await HostedServer.StartAsync(
            ServerProcessHandle.Arguments(after, data.Path), environment: null,
            services => services.AddSingleton<ILedgerOrderer>(
                provider => new AbsentOrderer(ActivatorUtilities.CreateInstance<ClusterOrderer>(provider), isBack.Task)));

        await moved.Gateway.WaitForAsync("the outdated address shows", static status => status.Has("node_address_outdated"));
        isBack.SetResult();
        await moved.Gateway.WaitForAsync("the address is recorded", static status => !status.Has("node_address_outdated"));
        Assert.Equal(after.NodeBase, Assert.Single((await new LedgerClient(moved.Gateway).GetInfoAsync()).Members).Url.Port);
    }

    /// <summary>Fails every submission at once, as the submitter does after it has waited in vain.</summary>
    private sealed class AbsentOrderer(ILedgerOrderer inner, Task isBack) : ILedgerOrderer
    {
        public Task StartAsync(CancellationToken cancellation) => inner.StartAsync(cancellation);

        public Task<SubmissionReply> SubmitAsync(LedgerSubmission submission) =>
            isBack.IsCompleted ? inner.SubmitAsync(submission) : throw new LedgerHaltedException("The orderer is away.");

        public Task<long> AdvanceClockAsync(TimeSpan by) => inner.AdvanceClockAsync(by);
    }
}

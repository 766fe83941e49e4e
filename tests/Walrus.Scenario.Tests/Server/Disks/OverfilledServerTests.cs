using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Network.Support.Node.Support;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests a server whose remaining disks are too small for the shards of an expelled node.</summary>
[LinuxOnly]
public sealed class OverfilledServerTests
{
    private const long DiskSize = 2 << 20;

    private static readonly string[] Options = ["--capacity", "1GiB"];

    [Fact]
    public async Task The_server_recovers_when_the_dead_disk_is_replaced()
    {
        await using SimulatedServer server = new();
        SimulatedDisk[] disks = [.. "abcd".Select(name => server.Hardware.Add($"{name}", DiskSize))];
        await server.RestartAsync(disks, Options);
        List<CompactBlob> blobs = [];
        for (int i = 0; i < 8; i++)
            blobs.Add(await CompactBlob.StoreAsync(server.Gateway, 280_000 + i));
        NetworkStatusBody before = await server.WaitUntilHealthyAsync();
        string node = before.Nodes.MinBy(static member => member.Shards)!.Name;
        int dead = Array.FindIndex(disks, disk => before.Disk(disk.Folder).Nodes.Contains(node));

        // Leave too little space for another shard, which takes 320 KB.
        Array.ForEach(disks, static disk => disk.Fill(leaving: 250_000));
        disks[dead].Unplug();
        await server.Gateway.WaitForAsync("the disk has failed", static status => status.Has("disk_failed"));
        await AdvanceAsync(server, epochs: 3);
        Assert.Equal(3, server.Services.GetRequiredService<LedgerReplica>().Read(static machine => machine.CurrentCommittee.Members.Count));

        await server.StopAsync();
        disks[dead] = server.Hardware.Add($"{"abcd"[dead]}", DiskSize);
        await server.RestartAsync(disks, Options);
        await AdvanceAsync(server, epochs: 2);

        // A node that failed a proof for the shard that did not fit may count again only after it has passed a challenge.
        await server.Gateway.WaitForAsync("the nodes have their shards", static status => status.IsSettled());
        await AdvanceAsync(server, epochs: 1);
        await server.Gateway.WaitForAsync("the margin is back", static status => status.IsSettled() && status.DiskTolerance?.Reads == 1);
        blobs.Add(await CompactBlob.StoreAsync(server.Gateway, 50_000));
        disks[(dead + 1) % disks.Length].Unplug();
        await server.Gateway.WaitForAsync("another disk has failed", static status => status.Has("disk_failed"));
        foreach (CompactBlob blob in blobs)
            await blob.AssertReadsAsync(server.Gateway);
    }

    private static Task AdvanceAsync(SimulatedServer server, uint epochs) =>
        server.Services.GetRequiredService<ClockDriver>().AdvanceEpochsAsync(epochs, TestContext.Current.CancellationToken);
}

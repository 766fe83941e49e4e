using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Scenario.Tests.Node.Healing;

[LinuxOnly]
public sealed class HungDiskRepairTests : IAsyncDisposable
{
    private const int Blobs = 3;

    private readonly SimulatedServer _server = new();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_hung_disk_delays_only_the_repairs_of_its_own_node(bool isCompact)
    {
        SimulatedDisk[] disks = _server.AddDisks("a", "b", "c", "d");
        await _server.RestartAsync(disks);
        await _server.WaitUntilHealthyAsync();
        if (isCompact)
            await Task.WhenAll(Enumerable.Range(0, Blobs).Select(blob => CompactBlob.StoreAsync(_server.Gateway, 5000 + blob)));
        else
            await _server.StoreAsync(Blobs);
        await _server.WaitUntilHealthyAsync();
        IReadOnlyList<LocalNode> nodes = _server.Services.GetRequiredService<LocalNodes>().All;
        LocalNode hung = nodes.Single(node => IsOn(node, disks[0])), other = nodes.Single(node => IsOn(node, disks[1]));
        BlobId[] blobs = [.. hung.Store.ListBlobs(null, Blobs)];
        SliverKey[] lostByHung = await LoseAsync(hung, blobs), lostByOther = await LoseAsync(other, blobs);
        BlobRebuilder rebuilder = _server.Services.GetRequiredService<BlobRebuilder>();

        disks[0].Hang(DiskCalls.Writes);
        Task delayed = Task.WhenAll(blobs.Select(blob => Task.Run(() => rebuilder.RebuildAsync(hung, blob))));
        await Until("the repairs wait for the disk", () => rebuilder.Budget.Stalls.Affect(hung));

        // This task requests all the memory that repairs may use, so all later repairs queue behind it.
        Task large = rebuilder.Budget.RunAsync(RepairBudget.MaxBytes, static _ => Task.CompletedTask);
        Task healing = Task.WhenAll(blobs.Select(blob => Task.Run(() => rebuilder.RebuildAsync(other, blob))));

        await Until("the other node has healed", () => large.IsCompleted && healing.IsCompleted);
        await Task.WhenAll(large, healing);
        Assert.All(lostByOther, key => Assert.True(other.Store.ContainsSliver(key)));
        Assert.False(delayed.IsCompletedSuccessfully);

        disks[0].Resume();
        Array.ForEach(blobs, _server.Services.GetRequiredService<NodeHealers>().For(hung).Add);
        await Until("the hung node has caught up", () => lostByHung.All(hung.Store.ContainsSliver));
    }

    private static bool IsOn(LocalNode node, SimulatedDisk disk) =>
        ((IDiskStore)node.Store.ListParts()[0]).Location.StartsWith(disk.Folder, StringComparison.Ordinal);

    private static async Task<SliverKey[]> LoseAsync(LocalNode node, BlobId[] blobs)
    {
        SliverKey[] lost = Array.ConvertAll(blobs, blob => node.Store.ListSlivers(blob)[0]);
        foreach (SliverKey key in lost)
            await node.Store.DeleteSliverAsync(key);
        await node.Store.FlushAsync();
        return lost;
    }
}

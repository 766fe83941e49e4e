using System.Text.RegularExpressions;
using Walrus.Client.Json;
using Walrus.Network.Support.Node.Support;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests that a server reports Degraded from the moment a disk fails until that disk's data is rebuilt.</summary>
[LinuxOnly]
public sealed class RebuildStatusTests : IAsyncDisposable
{
    private readonly SimulatedServer _server = new();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task A_replaced_disk_is_reported_from_the_first_request_until_it_holds_its_share()
    {
        SimulatedDisk[] disks = await StartAsync();
        await WaitForMarginAsync(disks: 1, isExhausted: false);
        await _server.StopAsync();

        // The new disk has no free space, so the rebuild cannot finish by itself.
        disks[0].Unplug();
        disks[0] = _server.Hardware.Add(disks[0].Folder);
        disks[0].Fill(leaving: 1 << 20);
        await _server.RestartAsync(disks);
        Assert.Contains("\nnode_rebuilding: ", await _server.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        NetworkStatusBody blank = await _server.Gateway.WaitForAsync(
            "the progress shows", status => status.Disk(disks[0].Folder).Rebuild is { Percent: 0, BlobsLeft: > 0 });
        Assert.Equal(OutlookBody.Warning, RedundancyOf(blank).Level);
        Assert.Contains("disk-1 is being rebuilt: 0% done", RedundancyOf(blank).State, StringComparison.Ordinal);
        await WaitForMarginAsync(disks: 0, isExhausted: true);

        disks[0].Unfill();
        await WaitUntilRebuiltAsync(disks[0]);
        await WaitForMarginAsync(disks: 1, isExhausted: false);
    }

    [Fact]
    public async Task A_replaced_disk_whose_node_has_lost_its_shards_is_reported_until_they_are_back()
    {
        SimulatedDisk[] disks = await StartAsync();
        string node = Assert.Single((await _server.WaitUntilHealthyAsync()).Disk(disks[3].Folder).Nodes);
        disks[3].Unplug();
        await _server.Gateway.WaitForAsync("the failure shows", static status => status.Has("disk_failed"));
        await AdvanceUntilAsync("the node has no shards", status => ShardsOf(status) == 0);
        await _server.Gateway.WaitForAsync(
            "the others have its shards", status => status.Nodes.All(other => other.Name == node || other.Repairs == 0));

        await _server.StopAsync();
        disks[3] = _server.Hardware.Add(disks[3].Folder);
        await _server.RestartAsync(disks);
        NetworkStatusBody empty = await _server.Gateway.WaitForAsync("it responds", static _ => true);
        Assert.Equal((NetworkStatusBody.Degraded, OutlookBody.Warning), (empty.Status, RedundancyOf(empty).Level));
        Assert.True(empty.Disk(disks[3].Folder).Rebuild?.WaitsForShards);

        await AdvanceUntilAsync("the node has shards again", status => ShardsOf(status) > 0);
        await WaitUntilRebuiltAsync(disks[3]);

        int ShardsOf(NetworkStatusBody status) => status.Nodes.Where(other => other.Name == node).Sum(static other => other.Shards);
    }

    private static OutlookBody RedundancyOf(NetworkStatusBody status) =>
        status.Outlook!.Single(static entry => entry.Kind == OutlookBody.Redundancy);

    private async Task<SimulatedDisk[]> StartAsync()
    {
        SimulatedDisk[] disks = _server.AddDisks("a", "b", "c", "d");
        await _server.RestartAsync(disks);
        await CompactBlob.StoreAsync(_server.Gateway, 200_000);
        Assert.Equal(OutlookBody.Ok, RedundancyOf(await _server.WaitUntilHealthyAsync()).Level);
        return disks;
    }

    /// <summary>Waits until <c>/health</c> stops reporting the rebuild, and asserts that the disk really has its data by then.</summary>
    private async Task WaitUntilRebuiltAsync(SimulatedDisk disk)
    {
        await Until(
            "the rebuild has ended",
            async () => !(await _server.Gateway.GetTextAsync("/health")).Contains("node_rebuilding", StringComparison.Ordinal));
        NetworkStatusBody status = await _server.Gateway.WaitForAsync("it responds", static _ => true);
        Assert.Null(status.Disk(disk.Folder).Rebuild);
        Assert.InRange((ulong)status.Disk(disk.Folder).StoredBytes, 40_000UL, ulong.MaxValue);
        await _server.Gateway.WaitForAsync("redundancy is good", static status => RedundancyOf(status).Level == OutlookBody.Ok);
    }

    private Task AdvanceUntilAsync(string reason, Func<NetworkStatusBody, bool> holds) => Until(reason, async () =>
    {
        await DevelopmentControls.AdvanceAsync(_server.Gateway, epochs: 1);
        return holds(await _server.Gateway.WaitForAsync("it responds", static _ => true));
    });

    private Task WaitForMarginAsync(int disks, bool isExhausted) => Until("the metrics show the margin", async () =>
    {
        string metrics = await _server.Gateway.GetTextAsync("/metrics");
        return Regex.IsMatch(metrics, $@"\nwalrus_margin_disks\S* {disks}\b")
            && Regex.IsMatch(metrics, $@"\nwalrus_margin_exhausted\S* {(isExhausted ? 1 : 0)}\b");
    });
}

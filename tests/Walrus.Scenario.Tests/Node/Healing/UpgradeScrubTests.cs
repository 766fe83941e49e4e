using Microsoft.Extensions.DependencyInjection;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>Tests that the first start after an upgrade scrubs every store, because releases before 1.4 may have lost writes.</summary>
[LinuxOnly]
public sealed class UpgradeScrubTests : IAsyncDisposable
{
    private readonly SimulatedServer _server = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private LocalNode Node => _server.Services.GetRequiredService<LocalNodes>().All[0];

    private NodeScrub Scrub => _server.Services.GetRequiredService<NodeScrubs>().Of(Node);

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task The_first_start_finds_and_heals_lost_writes_and_the_second_does_not_scrub_again()
    {
        SimulatedDisk[] disks = _server.AddDisks("a", "b", "c", "d");
        await _server.RestartAsync(disks);
        await _server.StoreAsync(4, length: 100_000);
        await _server.WaitUntilHealthyAsync();
        long founding = await WaitForPassAsync();
        string folder = ((IDiskStore)Node.Store.ListParts()[0]).Location;
        long slivers = Node.Store.GetStatistics().Slivers;
        await _server.StopAsync();
        await MarkAsScrubbedByEarlierReleaseAsync(folder);
        LoseWrites(Assert.Single(Directory.GetFiles(folder, "*.slivers")));

        await _server.RestartAsync(disks);

        long upgrade = await WaitForPassAsync();
        Assert.True(upgrade > founding, "The upgrade started no scrub.");
        Assert.InRange(Scrub.State.Damaged, 2, slivers);
        await Until("the node has healed", () => CountSlivers() == slivers);
        await _server.RestartAsync(disks);
        Assert.Equal(upgrade, await WaitForPassAsync());
        Assert.Equal(0, (await new SliverScrub(Node.Store).RunAsync((damage, _) => throw damage, Test)).Damaged);
    }

    private static async Task MarkAsScrubbedByEarlierReleaseAsync(string folder)
    {
        EvidenceSlots slots = new(new LocalDevice(folder), "scrub");
        (ulong number, byte[] cursor) = (await slots.FindNewestAsync(Test))!.Value;
        cursor[0] = 2;
        await slots.PutAsync(number + 1, cursor);
    }

    /// <summary>Simulates two lost writes by overwriting one range of a segment with zeros and another with unrelated bytes.</summary>
    private static void LoseWrites(string segment)
    {
        using var file = File.OpenHandle(segment, FileMode.Open, FileAccess.ReadWrite);
        RandomAccess.Write(file, new byte[40_000], fileOffset: 4096);
        RandomAccess.Write(file, Bytes.Random(1, 40_000), fileOffset: RandomAccess.GetLength(file) / 2 + 4096);
    }

    private int CountSlivers() => Node.Store.ListBlobs(null, 10).Sum(blob => Node.Store.ListSlivers(blob).Count);

    /// <summary>Returns the time at which the last scrub pass ended, in milliseconds.</summary>
    private async Task<long> WaitForPassAsync()
    {
        await Until("no scrub is running", () => Scrub.State is { IsRunning: false, Ended: not null });
        return Scrub.State.Ended!.Value.ToUnixTimeMilliseconds();
    }
}

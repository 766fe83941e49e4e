using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Node.Healing;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Serving;

/// <summary>Tests that <c>walrus serve</c>, with its default shards and encoding, survives the loss of half of its disks.</summary>
[LinuxOnly]
public sealed class HalfOfDisksTests : IAsyncDisposable
{
    private readonly Dictionary<string, byte[]> _objects = [];
    private ServedSite _site = null!;
    private volatile bool _holdsRepairs;

    private HttpClient Gateway => _site.Server.Gateway;

    private LedgerReplica Replica => _site.Server.Services.GetRequiredService<LedgerReplica>();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public Task Every_object_is_read_after_the_fullest_half_has_died(int disks) => LoseFullestHalfAsync(disks);

    [Theory, Suite(Suite.Disks)]
    [InlineData(6)]
    [InlineData(8)]
    public Task Every_object_is_read_after_the_fullest_half_of_many_disks_has_died(int disks) => LoseFullestHalfAsync(disks);

    [Theory, Suite(Suite.Disks)]
    [InlineData(2, false)]
    [InlineData(4, true)]
    [InlineData(6, false)]
    [InlineData(8, true)]
    public async Task Half_of_the_disks_are_rebuilt_for_epochs_and_the_other_half_may_then_fail(int disks, bool losesDataFolder)
    {
        await StartAsync(disks);
        NetworkStatusBody before = await WaitUntilSettledAsync();

        // Losing the disks with the recovery copies is the worst case for the data folder. The fewest shards keep the challenge in force.
        SimulatedDisk[] first =
            [.. _site.Disks.All.OrderByDescending(disk => (HasRecoveryCopy(disk), -CountShards(before, disk))).Take(disks / 2)];
        SimulatedDisk[] second = [.. _site.Disks.All.Except(first)];
        await _site.StopAsync();
        Array.ForEach(first, Replace);
        if (losesDataFolder)
            await RestoreDataFolderAsync();

        await RebuildForEpochsAsync(5);

        NetworkStatusBody after = await WaitUntilSettledAsync();
        Assert.Equal(before.Nodes.Select(static node => node.Shards).Order(), after.Nodes.Select(static node => node.Shards).Order());
        Assert.Equal(disks / 2, after.DiskTolerance!.Reads);
        Array.ForEach(second, static disk => disk.Unplug());
        await AssertReadsAsync();
    }

    [Fact, Suite(Suite.Disks)]
    public async Task Puts_stay_balanced_without_one_of_six_disks_and_the_margin_holds_for_them()
    {
        await StartAsync(disks: 6);
        SimulatedDisk[] fullest = await OrderByShardsAsync();
        fullest[0].Unplug();
        await Gateway.WaitForAsync("the failure shows", static status => status.Has("disk_failed"));

        await PutAsync("later", 1_000_000);

        NetworkStatusBody status = await Gateway.WaitForAsync("the blob counts", static status => status.Encodings?.Balanced?.Blobs >= 2);
        Assert.Equal(2, status.DiskTolerance!.Reads);
        Array.ForEach(fullest[1..3], static disk => disk.Unplug());
        await AssertReadsAsync();
    }

    private static int CountShards(NetworkStatusBody status, SimulatedDisk disk) =>
        status.Nodes.Where(node => status.Disk(disk.Folder).Nodes.Contains(node.Name)).Sum(static node => node.Shards);

    private static bool HasRecoveryCopy(SimulatedDisk disk) => Directory.Exists(new RecoveryFolder(disk.Folder).Copy);

    private async Task LoseFullestHalfAsync(int disks)
    {
        await StartAsync(disks);
        NetworkStatusBody status = await WaitUntilSettledAsync();
        Assert.Equal(disks / 2, status.DiskTolerance!.Reads);
        Assert.Equal(RecoveryBody.Ready, status.Processes[0].Recovery!.State);

        Array.ForEach((await OrderByShardsAsync())[..(disks / 2)], static disk => disk.Unplug());

        await AssertReadsAsync();
        await _site.RestartAsync();
        await AssertReadsAsync();
    }

    private async Task StartAsync(int disks)
    {
        _site = new ServedSite(disks) { Replace = services => services.AddSingleton(CreateBudget) };
        _site.Options.Remove("shards");
        await _site.RestartAsync();
        await _site.Root.SendAsync(HttpMethod.Put, "/bucket");
        await PutAsync("small", 1000);
        await PutAsync("large", 6_000_000);
    }

    private RepairBudget CreateBudget(IServiceProvider services)
    {
        ReadPause challenge = services.GetRequiredService<ReadPause>();
        return new RepairBudget(isPaused: () => _holdsRepairs || challenge.IsOn, TimeProvider.System);
    }

    private async Task PutAsync(string key, int length) =>
        await _site.Root.SendAsync(HttpMethod.Put, $"/bucket/{key}", _objects[key] = Bytes.Random(length, length));

    private async Task AssertReadsAsync()
    {
        using HttpClient http = _site.CreateClient();
        foreach ((string key, byte[] bytes) in _objects)
        {
            using HttpRequestMessage request = _site.Sign("GET", $"http://localhost:{_site.S3Port}/bucket/{key}");
            using HttpResponseMessage response = await http.SendAsync(request);
            Assert.True(response.IsSuccessStatusCode, response.IsSuccessStatusCode ? null : await response.Content.ReadAsStringAsync());
            Assert.Equal(bytes, await response.Content.ReadAsByteArrayAsync());
        }
    }

    private Task<NetworkStatusBody> WaitUntilSettledAsync() => Gateway.WaitForAsync(
        "all data and recovery copies are in place",
        status => status.IsSettled() && status is { Encodings.Balanced: not null, Processes: [{ Recovery: { } recovery }] }
            && recovery.Copies > _site.Disks.All.Count / 2 && recovery.KeyShares == _site.Disks.All.Count);

    private async Task<SimulatedDisk[]> OrderByShardsAsync()
    {
        NetworkStatusBody status = await WaitUntilSettledAsync();
        return [.. _site.Disks.All.OrderByDescending(disk => CountShards(status, disk))];
    }

    /// <summary>Makes a disk blank, as if a new one had been mounted at its path.</summary>
    private void Replace(SimulatedDisk disk)
    {
        Directory.Delete(disk.Folder, recursive: true);
        Directory.CreateDirectory(disk.Folder);
    }

    private async Task RestoreDataFolderAsync()
    {
        Directory.Delete(_site.Folder.Root, recursive: true);
        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", _site.Folder.Root, .. SimulatedDisks.Option(_site.Disks.All)]))
            .Succeeded();
    }

    /// <summary>Starts the server with its repairs on hold, lets epochs with challenges pass, and then lets the repairs finish.</summary>
    private async Task RebuildForEpochsAsync(int epochs)
    {
        _holdsRepairs = true;
        _site.IsDevelopment = true;
        await _site.RestartAsync();
        int[] shards = CountShardsOfMembers();
        for (int epoch = 0; epoch < epochs; epoch++)
        {
            await EndSyncAsync();
            DateTimeOffset end = DateTimeOffset.FromUnixTimeMilliseconds((long)Replica.Read(static machine => machine.EpochStatus.EndMs)!);
            ClockDriver clock = _site.Server.Services.GetRequiredService<ClockDriver>();
            await clock.AdvanceAsync(end - clock.Read().Now - TimeSpan.FromMinutes(1));
            Assert.Contains(Replica.Read(static machine => machine.Challenge.Rounds), static round => round.Opening is not null);
            await clock.AdvanceAsync(end - clock.Read().Now);
            Assert.Equal(shards, CountShardsOfMembers());
            await AssertReadsAsync();
        }

        _holdsRepairs = false;
        await Gateway.WaitForAsync("the repairs have ended", static status => status.Nodes.All(static node => node.Repairs == 0));
        await DevelopmentControls.AdvanceAsync(Gateway, epochs: 2);
    }

    /// <summary>Half of the nodes are no quorum, so their attestations end the sync only after its time limit.</summary>
    private Task EndSyncAsync() => Until("the epoch has begun", async () =>
    {
        if (Replica.Read(static machine => machine.EpochStatus.StartMs) is not null)
            return true;
        await _site.Server.Services.GetRequiredService<ILedgerOrderer>().AdvanceClockAsync(TimeSpan.FromHours(6));
        return false;
    });

    private int[] CountShardsOfMembers() =>
        Replica.Read(static machine => machine.CurrentCommittee.Members.Select(static member => member.Weight).Order().ToArray());
}

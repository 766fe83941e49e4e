using Microsoft.Extensions.DependencyInjection;
using Walrus.Runtime.Nodes;
using Walrus.Scenario.Tests.Server.Disks.Simulation;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Index;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

[LinuxOnly]
public sealed class EmptiedIndexTests : IAsyncDisposable
{
    private readonly SimulatedSite _site = new(new Layout(Nodes: 4, Disks: 4));

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task An_hour_of_maintenance_with_emptied_indexes_deletes_no_live_data()
    {
        using Workload users = new(_site, seed: 1);
        await _site.RestartAsync();
        await users.CreateBucketAsync();
        await users.RunAsync();
        await _site.Gateway.WaitForAsync("every node has the blobs", static status => status.IsSettled());
        await _site.StopAsync();
        foreach (SimulatedDisk disk in _site.Listed)
            await CloseSegmentAndEmptyIndexAsync(disk);

        await _site.RestartAsync();
        await Until("the indexes are rebuilt", () => ListStores().All(static store => store.GetStatistics().IndexRebuilds == 1));
        for (int minutes = 0; minutes < 60; minutes += 15)
        {
            using HttpResponseMessage moved = await _site.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 900 });
            Assert.True(moved.IsSuccessStatusCode, await moved.Content.ReadAsStringAsync());
        }

        Assert.Empty(await users.FindUnreadableAsync());
        Assert.Equal(2, (await DiskInspection.RunAsync(_site.Listed, _site.ListCertifiedBlobs())).FindTolerance(_site.Layout));
    }

    private static string FindFirstSegment(SimulatedDisk disk) => disk.ListSegments().Min(StringComparer.Ordinal)!;

    private IEnumerable<ISliverStore> ListStores() => _site.Services.GetRequiredService<LocalNodes>().All.Select(static node => node.Store);

    /// <summary>Forces the segment to close, because only closed segments can be removed and they normally close at 256 MiB.</summary>
    private async Task CloseSegmentAndEmptyIndexAsync(SimulatedDisk disk)
    {
        string folder = Path.GetDirectoryName(FindFirstSegment(disk))!;
        string label = (await File.ReadAllTextAsync(Path.Combine(folder, "..", "disk.id"))).Trim();
        string index = Path.Combine(_site.Data, "indexes", label, Path.GetFileName(folder));
        EmbeddedStoreOptions tinySegments = new() { SegmentBytes = 1 };
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(new LocalDevice(folder), index, tinySegments))
            await store.PutSliverAsync(Bytes.Key(1), Bytes.Of("next segment"));

        using IndexDatabase database = IndexDatabase.Open(Assert.Single(Directory.GetDirectories(index)));
        database.Walk([], [], (key, _) =>
        {
            if (!key.SequenceEqual(IndexLayout.State) && !key.SequenceEqual(IndexLayout.History) && !key.SequenceEqual(IndexLayout.Mark))
                database.Delete(key);
            return true;
        });
        database.Commit();
    }
}

using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using Orleans.TestingHost;
using Walrus.Hosting.Silos;
using Walrus.Network.Support.Hosting.Orleans;

namespace Walrus.Scenario.Tests.Hosting.Silos;

public sealed class OrleansDefaultsTests
{
    [Fact]
    public async Task State_survives_a_restart_on_the_same_folder()
    {
        using TemporaryFolder folder = Sqlite.CreateFolder();
        await using (InProcessTestCluster first = await TestSilo.StartAsync(folder.Path))
        {
            ICounterGrain counter = first.Client.GetGrain<ICounterGrain>("a");
            Assert.Equal(3, await counter.AddAsync(3));
            Assert.Equal(5, await counter.AddAsync(2));
        }

        await using InProcessTestCluster second = await TestSilo.StartAsync(folder.Path);
        Assert.Equal(6, await second.Client.GetGrain<ICounterGrain>("a").AddAsync(1));
        Assert.Equal(1, await second.Client.GetGrain<ICounterGrain>("b").AddAsync(1));
    }

    [Fact]
    public async Task In_memory_state_is_lost_on_restart_and_no_file_is_created()
    {
        using TemporaryFolder folder = Sqlite.CreateFolder();
        await using (InProcessTestCluster first = await TestSilo.StartAsync(dataFolder: null))
        {
            await first.Client.GetGrain<ICounterGrain>("a").AddAsync(3);
        }

        await using InProcessTestCluster second = await TestSilo.StartAsync(dataFolder: null);
        Assert.Equal(1, await second.Client.GetGrain<ICounterGrain>("a").AddAsync(1));
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder.Path));
    }

    [Fact]
    public async Task A_configured_provider_is_not_overridden()
    {
        using TemporaryFolder folder = Sqlite.CreateFolder();
        await using InProcessTestCluster cluster = await TestSilo.StartAsync(
            folder.Path, ("Orleans:GrainStorage:Default:ProviderType", "Memory"));
        Assert.Equal(1, await cluster.Client.GetGrain<ICounterGrain>("a").AddAsync(1));
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder.Path));
    }

    [Fact]
    public async Task The_provider_type_Sqlite_selects_our_provider_in_our_silos()
    {
        using TemporaryFolder folder = Sqlite.CreateFolder();
        await using InProcessTestCluster cluster = await TestSilo.StartAsync(
            folder.Path,
            ("Orleans:GrainStorage:Default:ProviderType", "Sqlite"),
            ("Orleans:GrainStorage:Default:ConnectionString", $"Data Source={folder.Of(OrleansDefaults.FileName)}"));
        Assert.Equal(1, await cluster.Client.GetGrain<ICounterGrain>("a").AddAsync(1));
    }

    [Fact]
    public async Task A_write_or_clear_with_a_stale_ETag_is_rejected()
    {
        using TemporaryFolder folder = Sqlite.CreateFolder();
        await using InProcessTestCluster cluster = await TestSilo.StartAsync(folder.Path);
        IGrainStorage storage = cluster.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>("Default");
        GrainId id = cluster.Client.GetGrain<ICounterGrain>("contested").GetGrainId();

        GrainState<CounterState> mine = await ReadAsync(storage, id);
        GrainState<CounterState> theirs = await ReadAsync(storage, id);
        await storage.WriteStateAsync("counter", id, mine);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("counter", id, theirs));

        theirs = await ReadAsync(storage, id);
        theirs.State!.Sum = 7;
        await storage.WriteStateAsync("counter", id, theirs);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("counter", id, mine));
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync("counter", id, mine));
        Assert.Equal(7, (await ReadAsync(storage, id)).State!.Sum);
    }

    [Fact]
    public async Task A_write_with_an_ETag_from_before_a_clear_is_rejected()
    {
        using TemporaryFolder folder = Sqlite.CreateFolder();
        await using InProcessTestCluster cluster = await TestSilo.StartAsync(folder.Path);
        IGrainStorage storage = cluster.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>("Default");
        GrainId id = cluster.Client.GetGrain<ICounterGrain>("cleared").GetGrainId();

        GrainState<CounterState> mine = new(new() { Sum = 1 });
        await storage.WriteStateAsync("counter", id, mine);
        GrainState<CounterState> theirs = await ReadAsync(storage, id);
        await storage.ClearStateAsync("counter", id, theirs);
        Assert.Equal(0, (await ReadAsync(storage, id)).State!.Sum);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("counter", id, mine));
        await storage.WriteStateAsync("counter", id, theirs);
    }

    private static async Task<GrainState<CounterState>> ReadAsync(IGrainStorage storage, GrainId id)
    {
        GrainState<CounterState> state = new(new());
        await storage.ReadStateAsync("counter", id, state);
        return state;
    }
}

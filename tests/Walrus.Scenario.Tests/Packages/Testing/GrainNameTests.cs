using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Storage;
using Orleans.TestingHost;
using Walrus.Network.Support.Server;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Packages.Testing;

/// <summary>Orleans loads every grain of this program into every silo, so ours and those of an application must not clash.</summary>
public sealed class GrainNameTests
{
    /// <summary>Stored state and the processes of earlier releases know our grains by these names.</summary>
    private static readonly string[] Released =
    [
        "account", "blob", "bucket", "checkpoint", "epoch", "keeper", "ledger", "node", "nodecontrol", "process", "renewal", "sliver",
        "webhook", "witness",
    ];

    [Fact]
    public async Task An_application_with_our_grain_names_runs_its_own_cluster_beside_a_network()
    {
        InProcessTestClusterBuilder builder = new(initialSilosCount: 1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSiloHost(static (_, host) => host.Configuration["Orleans:GrainStorage:Own:ProviderType"] = "Sqlite");
        await using InProcessTestCluster cluster = builder.Build();
        await cluster.DeployAsync();
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });

        Assert.Equal(Released, await AskForNamesAsync(cluster.Client));
        Assert.IsType<MemoryGrainStorage>(cluster.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>("Own"));
        Assert.Equal(Released.Select(static name => $"walrus.{name}"), ListOurNames(cluster.Silos[0].ServiceProvider));
        Assert.Equal(Released.Select(static name => $"application.{name}"), await AskForNamesAsync(network.Cluster.Client));
        await network.AssertAvailableAsync((await network.Walrus.StoreAsync("hello"u8.ToArray())).BlobId);
    }

    [Fact]
    public async Task A_server_keeps_the_released_names_of_all_its_grains()
    {
        using TemporaryFolder data = new();
        await using HostedServer server = await HostedServer.StartAsync(ServerPorts.Find(), data.Path, "--nodes", "1", "--shards", "4");

        Assert.Equal(Released, ListOurNames(server.Services));
    }

    private static async Task<IEnumerable<string>> AskForNamesAsync(IGrainFactory grains) => (await Task.WhenAll(
        from type in typeof(ApplicationGrain).Assembly.GetTypes()
        where type.IsSubclassOf(typeof(ApplicationGrain))
        select grains.GetGrain<IApplicationGrain>("key", type.FullName).GetTypeNameAsync())).Order(StringComparer.Ordinal);

    /// <summary>Lists the names that a silo announces to its cluster for the grains of the product's assemblies.</summary>
    private static IEnumerable<string> ListOurNames(IServiceProvider silo) =>
        silo.GetRequiredService<IClusterManifestProvider>().LocalGrainManifest.Grains
            .Where(static grain => grain.Value.Properties[WellKnownGrainTypeProperties.FullTypeName] is var type
                && type.StartsWith("Walrus.", StringComparison.Ordinal) && !type.Contains(".Tests.", StringComparison.Ordinal))
            .Select(static grain => $"{grain.Key}").Order(StringComparer.Ordinal);
}

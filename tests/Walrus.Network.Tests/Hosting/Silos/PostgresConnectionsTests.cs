using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Walrus.Hosting.Options;
using Walrus.Hosting.Silos;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class PostgresConnectionsTests
{
    [Fact]
    public void The_Orleans_providers_share_a_connection_pool_with_the_journal()
    {
        HostApplicationBuilder host = Host.CreateEmptyApplicationBuilder(settings: null);
        host.Configuration["Walrus:Journal"] = "postgres";
        host.Configuration["ConnectionStrings:walrusdb"] = "Host=127.0.0.1;Port=1;Database=never_reached";
        foreach (string name in new[] { "Clustering", "GrainStorage:Default" })
        {
            IConfigurationSection section = host.Configuration.GetSection($"Orleans:{name}");
            (section["ProviderType"], section["Invariant"], section["ConnectionName"]) = ("AdoNet", "Npgsql", "walrusdb");
        }

        host.Services.AddSingleton<IConfiguration>(host.Configuration);
        host.UseOrleans(static _ => { });
        PostgresConnections.AddTo(host.Services, ServerOptions.From(host.Configuration));
        using ServiceProvider services = host.Services.BuildServiceProvider();

        object?[] sources =
        [
            services.GetRequiredService<IOptions<AdoNetClusteringSiloOptions>>().Value.DataSource,
            services.GetRequiredService<IOptionsMonitor<AdoNetGrainStorageOptions>>().Get("Default").DataSource,
        ];
        object journal = Assert.Single(services.GetRequiredService<PostgresConnections>().List()).Source;
        Assert.All(sources, source => Assert.Same(journal, source));
    }
}

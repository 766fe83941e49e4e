using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Metrics;
using Orleans.Serialization.Configuration;
using Orleans.TestingHost;

namespace Walrus.Testing;

/// <summary>Starts Orleans test clusters, and leaves out the startup work that a network in memory does not need.</summary>
internal static class TestClusters
{
    // Every silo forces a full garbage collection when it starts. That clears the runtime's reflection caches, so the next silo would
    // compile its calls to these constructors again. Holding them keeps the caches alive.
    private static ConstructorInfo[]? _constructors;

    public static InProcessTestCluster Create(int silos, Action<InProcessTestSiloSpecificOptions, IHostApplicationBuilder> configureSilo)
    {
        InProcessTestClusterBuilder builder = new((short)silos);
        builder.Options.ConfigureFileLogging = false;
        // Orleans uses the client to wait until several silos know each other. Otherwise, it is connected on first use.
        builder.Options.InitializeClientOnDeploy = silos > 1;
        builder.ConfigureHost(static host => host.Services.Configure<TypeManifestOptions>(SkipSerializerAnalysis));
        builder.ConfigureSiloHost((silo, host) =>
        {
            configureSilo(silo, host);
            host.Services.PostConfigure<TypeManifestOptions>(manifest => HoldConstructors(host.Services, manifest));
        });
        return new InProcessTestCluster(builder.Options, new VirtualPorts());
    }

    /// <summary>Connects the cluster's client, unless it has been connected before or no silo is running.</summary>
    public static InProcessTestCluster WithClient(this InProcessTestCluster cluster, IEnumerable<InProcessSiloHandle> silos)
    {
        lock (cluster.Options)
        {
            if (!cluster.Options.InitializeClientOnDeploy && silos.Any(static silo => silo.IsActive))
            {
                Task.Run(cluster.InitializeClientAsync).GetAwaiter().GetResult();
                cluster.Options.InitializeClientOnDeploy = true;
            }
        }

        return cluster;
    }

    /// <summary>Keeps a silo from collecting the metrics of all other silos in the process, which OpenTelemetry does by default.</summary>
    public static void CollectOnlyOwnMetrics(this IServiceCollection services) =>
        services.ConfigureOpenTelemetryMeterProvider(static (provider, metrics) =>
        {
            IMeterFactory own = provider.GetRequiredService<IMeterFactory>();
            metrics.AddView(instrument => instrument.Meter switch
            {
                { Scope: IMeterFactory factory } when factory != own => MetricStreamConfiguration.Drop,
                // Each instrument preallocates all its series, which takes 26 MB per silo with the default limit.
                { Name: "Microsoft.Orleans" or "System.Runtime" } => new MetricStreamConfiguration { CardinalityLimit = 50 },
                _ => new MetricStreamConfiguration { CardinalityLimit = 400 },
            });
        });

    // Outside development, Orleans skips this check too.
    private static void SkipSerializerAnalysis(TypeManifestOptions manifest) => manifest.EnableConfigurationAnalysis = false;

    private static void HoldConstructors(IServiceCollection services, TypeManifestOptions manifest)
    {
        if (_constructors is not null)
            return;
        Type[] types =
        [
            .. services.Select(static service => service.ImplementationType ?? service.ServiceType),
            .. manifest.Serializers, .. manifest.Copiers, .. manifest.Activators, .. manifest.InterfaceProxies,
            .. manifest.InterfaceImplementations,
        ];
        _constructors = [.. types.SelectMany(static type => type.GetConstructors())];
    }

    /// <summary>Numbers the ports of silos. They connect in memory, so the ports need not be free on the machine.</summary>
    private sealed class VirtualPorts : ITestClusterPortAllocator
    {
        private const int FirstSiloPort = 10_000, FirstGatewayPort = 30_000, Range = 20_000;

        private static int _allocated;

        public (int, int) AllocateConsecutivePortPairs(int numPorts)
        {
            int offset = (Interlocked.Add(ref _allocated, numPorts) - numPorts) % Range;
            return (FirstSiloPort + offset, FirstGatewayPort + offset);
        }

        public void Dispose() { }
    }
}

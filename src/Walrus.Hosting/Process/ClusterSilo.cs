using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Walrus.Core.Platforms;
using Walrus.Grains.Blobs;
using Walrus.Hosting.Nodes;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Silos;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Ordering;

namespace Walrus.Hosting.Process;

/// <summary>
/// Configures the silo of a clustered process: its default endpoints, and how quickly a dead silo is detected (interfaces 7.4).
/// </summary>
internal static class ClusterSilo
{
    private const string Endpoints = "Orleans:Endpoints";
    private const string DefaultId = "walrus";

    // These probes detect unresponsive machines. DeadSilos detects exited processes by their refused connections, so the timeout can be
    // generous: an overloaded machine may take seconds to respond.
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);
    private const int MissedProbes = 3;

    // Orleans does not suspect a silo that has responded within MissedProbes times this timeout. This value shortens that window from a
    // minute to 15 seconds.
    private static readonly TimeSpan MaxProbeTimeout = ProbeTimeout;
    private static readonly TimeSpan AliveSign = TimeSpan.FromSeconds(5);

    // By default, every silo sends its load to every other each second. Grains are placed by their roles, not by that load.
    private static readonly TimeSpan LoadReportPeriod = TimeSpan.FromSeconds(30);

    public static ISiloBuilder UseWalrusCluster(this ISiloBuilder silo, ServerOptions options, IConfiguration configuration)
    {
        IConfigurationSection endpoints = configuration.GetSection(Endpoints);
        RequireSiloPort(endpoints, options.Bind);
        silo.Configure<ClusterOptions>(cluster =>
        {
            cluster.ClusterId = configuration["Orleans:ClusterId"] ?? DefaultId;
            cluster.ServiceId = configuration["Orleans:ServiceId"] ?? DefaultId;
        });
        int? reservedPort = endpoints["SiloPort"] is null ? ReservedPort.For(silo) : null;
        silo.Configure<EndpointOptions>(endpoint =>
        {
            if (endpoints["AdvertisedIPAddress"] is null && IPAddress.IsLoopback(options.Bind))
                endpoint.AdvertisedIPAddress = options.Bind;
            endpoint.SiloPort = reservedPort ?? endpoint.SiloPort;
            // Every process that calls an actor is a silo itself, so no Orleans client gateway is needed.
            if (endpoints["GatewayPort"] is null)
                endpoint.GatewayPort = 0;
        });
        if (options.ClusterSecret is { } secret)
            new SiloTls(secret).AddTo(silo);
        else
            MemberTls.AddTo(silo);
        silo.Services.AddSingleton<IFatalErrorHandler, GivenUpProcess>();
        silo.Services.AddJob<DeadSilos>();
        silo.Services.AddJob<MembershipMonitor>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(CreateJoinGate);
        ReleaseGate.AddTo(silo);
        silo.Services.AddSingleton(CreateJournalProbe);
        BlobGrains.ShareDirectoryCache(silo.Services);
        silo.Configure<DeploymentLoadPublisherOptions>(static load => load.DeploymentLoadPublisherRefreshTime = LoadReportPeriod);
        return silo.Configure<ClusterMembershipOptions>(static membership =>
        {
            membership.ProbeTimeout = ProbeTimeout;
            membership.MaxProbeTimeout = MaxProbeTimeout;
            membership.NumMissedProbesLimit = MissedProbes;
            membership.NumVotesForDeathDeclaration = 2;
            membership.TableRefreshTimeout = AliveSign;
            membership.IAmAliveTablePublishTimeout = AliveSign;
        });
    }

    private static JoinGate CreateJoinGate(IServiceProvider services)
    {
        return ActivatorUtilities.CreateInstance<JoinGate>(services, (Func<CancellationToken, Task>)ServeReadsAsync);

        Task ServeReadsAsync(CancellationToken cancellationToken) =>
            Task.WhenAll(services.GetServices<StorageNodeHost>().Select(node => node.ServeReadsAsync(cancellationToken)));
    }

    private static JournalProbe CreateJournalProbe(IServiceProvider services)
    {
        ISiloStatusOracle silos = services.GetRequiredService<ISiloStatusOracle>();
        Func<bool> hasPeers = () => silos.GetApproximateSiloStatuses(onlyActive: true).Count > 1;
        return ActivatorUtilities.CreateInstance<JournalProbe>(services, hasPeers);
    }

    private static void RequireSiloPort(IConfigurationSection endpoints, IPAddress bind)
    {
        if (endpoints["SiloPort"] is not { } text)
            return;
        if (!ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) || port == 0)
            throw new OptionException($"{Endpoints}:SiloPort {text}: expected a port from 1 to {ushort.MaxValue}.");
        if (!IPAddress.TryParse(endpoints["AdvertisedIPAddress"], out IPAddress? address))
            address = bind;
        LocalPorts.RequireFree(new IPEndPoint(address, port), $"{Endpoints}:SiloPort {port}");
    }
}

/// <summary>
/// Terminates a process that is no longer a cluster member, because it was frozen or disconnected until the others declared it dead, or
/// because the membership table was lost. Its actors may already be active elsewhere, so it exits immediately and its supervisor restarts
/// it.
/// </summary>
internal sealed class GivenUpProcess : IFatalErrorHandler
{
    private const string GivenUp =
        "The cluster has declared this process dead: it was unresponsive for too long, or the membership table was lost. "
        + "It exits, and rejoins when it is restarted.";

    /// <inheritdoc/>
    public bool IsUnexpected(Exception exception) => true;

    /// <inheritdoc/>
    public void OnFatalException(object? sender = null, string? context = null, Exception? exception = null)
    {
        Console.Error.WriteLine(exception is null ? GivenUp : ServerFailure.Explain(exception));
        ProcessExit.Now(ServerFailure.ExitCode);
    }
}

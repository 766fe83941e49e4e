using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Client.StorageNodes;
using Walrus.Gateway;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Collections;
using Walrus.Gateway.Development;
using Walrus.Gateway.Keeper;
using Walrus.Gateway.Payments;
using Walrus.Grains.Blobs;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Health;
using Walrus.Hosting.Nodes;
using Walrus.Hosting.Outlook;
using Walrus.Hosting.Parts;
using Walrus.Hosting.S3;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Releases;
using Walrus.Node;
using Walrus.Node.Challenges;
using Walrus.Node.Healing;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication;
using Walrus.S3;
using Walrus.ServiceDefaults;
using Walrus.Storage.Spooling;

namespace Walrus.Hosting;

/// <summary>Registers the roles of a process. Both the server and the test network use these methods.</summary>
internal static class WalrusHostingExtensions
{
    /// <summary>
    /// Adds the services that every process needs (clock, replica and actors), and the process's storage nodes and gateway. The host must
    /// be an Orleans silo that announces its nodes with <see cref="UseWalrusRoles"/>.
    /// </summary>
    public static void AddWalrus(this IHostApplicationBuilder builder, ProcessParts parts)
    {
        builder.Services.AddSingleton(parts.Transport);
        builder.Services.AddSingleton<IStorageNodeConnector>(parts.Transport);
        // The health registry logs each problem once. The health checks would log it for every request.
        builder.Logging.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None);
        builder.Services.TryAddSingleton<ICommitLog>(new NoCommitLog(isCatalogInPostgres: parts.S3?.Setup.PostgresConnection is not null));

        // The parts start from top to bottom, and stop in reverse.
        builder.Services.AddLedgerActors(parts);
        builder.Services.AddNodeAddresses(parts.Nodes);
        builder.Services.AddNodes(parts.SpoolFolder);
        builder.Services.AddJob<CheckpointKeeper>().AddJob<AvailabilityProver>();
        ProcessProblems.Register(builder.Services, parts);
        builder.AddWalrusNodes(parts.Nodes, parts.NodeSettings);
        builder.Services.AddRuleJobs(parts);
        builder.Services.AddJournalScrub(parts);
        BlobServices.Register(builder.Services, parts.GatewaySettings);
        if (parts.Gateway is { } gateway)
            builder.AddWalrusGateway(gateway, parts.GatewaySettings);
        if (parts.Dashboard is { } dashboard)
        {
            builder.Services.AddListener(services => new DashboardHost(services, dashboard));
            builder.Services.AddSingleton<FindDashboard>(static services => () => services.GetRequiredService<DashboardHost>().Url);
        }

        if (parts.S3 is { } s3)
            builder.Services.AddS3(s3.Setup, parts.Database);
        if (parts.Keeper is { } keeper)
            builder.Services.AddKeeper(keeper);

        // S3 starts listening last, so that its default port never takes one that the operator has chosen for another role.
        if (parts.S3 is { Endpoint: not null } listening)
            builder.Services.AddListener(services => new S3Host(services, listening));
        builder.Services.AddOutlook(parts);
    }

    /// <summary>Tells the cluster which storage nodes this silo hosts, so that their grains are placed on it.</summary>
    /// <param name="gateway">This process's gateway as <see cref="ClusterGateways.Describe"/> formats it, or null to announce none.</param>
    public static ISiloBuilder UseWalrusRoles(this ISiloBuilder silo, IReadOnlyList<HostedNode> nodes, string? gateway)
    {
        // Activity propagation adds overhead to every call, so it is enabled only if grain calls are traced. Orleans adds it itself when
        // configured to, as Aspire does, and adding it twice would duplicate each span.
        bool tracesCalls = silo.Configuration.HasCollector() && silo.Configuration.TracesAll();
        if (tracesCalls && !silo.Configuration.GetValue<bool>("Orleans:EnableDistributedTracing"))
            silo.AddActivityPropagation();
        // Orleans allocates this cache up front and scans it on every membership change. The default is a million entries.
        silo.Configure<Orleans.Configuration.GrainDirectoryOptions>(static directory => directory.CacheSize = 20_000);
        silo.Configure<Orleans.Configuration.GrainCollectionOptions>(BlobGrains.CollectSoon);
        Dictionary<string, string> metadata =
            new() { [NodePinned.MetadataKey] = string.Join(',', nodes.Select(static hosted => hosted.Node.Name)) };
        metadata[ClusterRelease.MetadataKey] = Release.Current.ToString();
        if (gateway is not null)
        {
            metadata[ClusterGateways.MetadataKey] = gateway;
            silo.Services.AddSingleton(ClusterGateways.Among);
        }

        return silo.UseSiloMetadata(metadata);
    }

    private static void AddListener<T>(this IServiceCollection services, Func<IServiceProvider, T> create)
        where T : class, IHostedService =>
        services.AddSingleton(create).AddHostedService(static provider => provider.GetRequiredService<T>());

    /// <summary>Updates the addresses before the nodes wake, so that a healing node does not use its peers' old ones.</summary>
    private static void AddNodeAddresses(this IServiceCollection services, IReadOnlyList<HostedNode> nodes)
    {
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<NodeAddresses>(provider, nodes));

        // The job runs first, because the start waits for its step.
        services.AddSingleton<IHostedService, JobRunner>(
            static provider => provider.CreateRunner(provider.GetRequiredService<NodeAddresses>()));
        services.AddHostedService(static provider => provider.GetRequiredService<NodeAddresses>());
    }

    private static void AddRuleJobs(this IServiceCollection services, ProcessParts parts)
    {
        services.AddHostedService(provider => new NodeJobs<NodeStatements>(provider, [parts.StatesRelease]));
        services.AddSingleton(new DevelopmentMode(parts.TakesDevelopmentControls));
        if (parts.TakesDevelopmentControls)
            services.AddJob<ChallengeAdoption>();
        if (parts is not { Nodes.Count: > 0, StatesRelease: true })
            return;
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<RuleAdoption>(provider, parts.TakesDevelopmentControls));
        services.AddJob<RuleAdoption>();
    }

    private static void AddJournalScrub(this IServiceCollection services, ProcessParts parts)
    {
        if (parts.NodeSettings.Scrub is not { } scrub)
            return;
        services.AddSingleton(provider =>
            ActivatorUtilities.CreateInstance<LedgerScrub>(provider, scrub, parts.Clock.Underlying, parts.JournalScrubBookmark));
        services.AddJob<LedgerScrub>();
    }

    private static void AddWalrusNodes(this IHostApplicationBuilder builder, IReadOnlyList<HostedNode> nodes, NodeSettings settings)
    {
        builder.Services.AddSingleton(settings);
        builder.Services.AddSingleton(settings.Pending);
        foreach (HostedNode node in nodes)
        {
            builder.Services.AddSingleton(services => new StorageNodeHost(node, services));
        }

        // One hosted service opens all listeners, because a hosted service type can be registered only once.
        builder.Services.AddHostedService<StorageNodeHosts>();
        builder.Services.AddHostedService<NodeGauges>();
        if (nodes.Count > 0)
            builder.Services.AddJob<RepairDeclarer>().AddSingleton<IOutlookSource, RepairOutlook>();
        builder.Services.AddSingleton<NodeControls>().AddSingleton<RestartedNodes>();
        builder.Services.AddSingleton<INodeControls>(static services => services.GetRequiredService<NodeControls>());
        builder.Services.AddSingleton<INodeAdministration>(static services => services.GetRequiredService<NodeControls>());
        ScrubPlan scrub = settings.Scrub ?? ScrubPlan.OnRequest;
        builder.Services.AddSingleton(services => ActivatorUtilities.CreateInstance<NodeScrubs>(services, scrub));
        builder.Services.AddJob<NodeScrubs>();
    }

    private static void AddWalrusGateway(this IHostApplicationBuilder builder, GatewayParts parts, GatewaySettings settings)
    {
        builder.Services.AddSingleton(parts);
        // Request bodies may use this much memory in addition to the encoder's.
        long spoolMemory = Math.Max(settings.EncodeMemory / 8, 1);
        builder.Services.AddSingleton(new SpoolSpace(parts.SpoolFolder, spoolMemory, settings.Limits.SpoolBytes));
        SharedSpending.AddTo(builder.Services, parts.SharedDatabase, parts.TokenFolder);
        builder.Services.AddReadPayments(parts.Vouchers, parts.Settlement);
        builder.Services.AddSingleton(services => ActivatorUtilities.CreateInstance<TranscriptKeeper>(services, parts.ChallengeFolder));
        builder.Services.AddJob<TranscriptKeeper>().AddJob<KeptBlobRenewer>().AddJob<ExpiredObjectBurner>();
        builder.Services.AddSingleton<GatewayDrain>();
        builder.Services.AddSingleton<GatewayHost>();
        builder.Services.AddHostedService(static services => services.GetRequiredService<GatewayHost>());
        builder.Services.AddJob<NodeLiveness>();
    }
}

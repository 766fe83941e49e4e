using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Quilts;
using Walrus.Dashboard.Auditing;
using Walrus.Dashboard.Buckets;
using Walrus.Dashboard.Buckets.Files;
using Walrus.Dashboard.Contents;
using Walrus.Dashboard.Development;
using Walrus.Dashboard.Explorer;
using Walrus.Dashboard.Holders;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.SignIn;
using Walrus.Dashboard.Watching;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Holders;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard;

/// <summary>Adds the dashboard to a web application that is one of several listeners in a process.</summary>
internal static class DashboardApp
{
    // A viewer that is disconnected for longer than this gets a new page.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    // The memory budget for reading quilts. It is used only if the host has the grains but not the blob services of AddWalrus.
    private const long QuiltMemory = 64 << 20;

    // The keep-alive interval. dashboard.js treats the connection as lost after 10 s without a message.
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(3);

    /// <summary>Adds the dashboard's services.</summary>
    /// <param name="services">The services of the web application.</param>
    /// <param name="process">The services of the process, which include the ledger replica and the grains.</param>
    public static IServiceCollection AddWalrusDashboard(
        this IServiceCollection services, IServiceProvider process, DashboardOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddParts(process, options);
        services.AddSingleton<IHostedService>(viewer => process.CreateRunner(viewer.GetRequiredService<NetworkTrends>()));
        // Ephemeral keys are enough, because a browser reloads the page after the process restarts.
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        if (options.SignIn is { } signIn)
            SignInGate.AddTo(services, process, signIn, options.GuardsMetrics);
        services.AddCascadingAuthenticationState();
        services.AddRazorComponents().AddInteractiveServerComponents(static circuits =>
        {
            circuits.DisconnectedCircuitRetentionPeriod = Retention;
            circuits.DisconnectedCircuitMaxRetained = 20;
        }).AddHubOptions(static hub => hub.KeepAliveInterval = KeepAlive);
        services.AddSingleton<CircuitHandler, OrderedCircuitHandler>();
        return services;
    }

    /// <summary>Adds the services for the pages, but not the web server's services.</summary>
    internal static void AddParts(this IServiceCollection services, IServiceProvider process, DashboardOptions options)
    {
        services.AddSingleton(options);
        services.AddSingleton(process.GetRequiredService<LedgerReplica>());
        services.AddSingleton(_ => CreateTrends(process));
        services.AddSingleton(viewer => CreateWatch(process, viewer.GetRequiredService<NetworkTrends>(), options));
        services.AddSingleton(_ => process.GetRequiredService<NetworkSurvey>());
        services.AddSingleton(_ => process.GetRequiredService<EpochArchive>());
        services.AddSingleton(_ => new TranscriptAudits(process));
        services.AddSingleton(_ => ActivatorUtilities.CreateInstance<DevelopmentControls>(process));
        services.AddSingleton(_ => new DevelopmentFunds(options.DevelopmentAccount, process.GetRequiredService<AccountSubmitters>()));
        services.AddSingleton(_ => process.GetRequiredService<StakeBook>()).AddSingleton(_ => process.GetRequiredService<YieldBook>());
        services.AddSingleton(_ => process.GetRequiredService<ProposalBook>()).AddScoped<WalletSession>();
        services.AddSingleton(_ => ActivatorUtilities.CreateInstance<LedgerBook>(process));
        services.AddSingleton(_ => ActivatorUtilities.CreateInstance<BlockSearch>(process)).AddSingleton<NetworkSearch>();
        services.AddSingleton(_ => ActivatorUtilities.CreateInstance<LedgerPast>(process));
        services.AddSingleton(_ => ActivatorUtilities.CreateInstance<BlobContents>(process));
        services.AddSingleton(viewer =>
            ActivatorUtilities.CreateInstance<StoredFiles>(process, viewer.GetRequiredService<LedgerBook>(), GetQuiltFiles(process)));
        services.AddSingleton(_ => ActivatorUtilities.CreateInstance<SliverSurvey>(process));
        services.AddSingleton<S3SignIns>().AddSingleton<ZipDownloads>().AddScoped<S3Session>().AddScoped<ObjectSurvey>();
        services.AddScoped<Uploads>().AddSingleton<CollectionLifespans>();
    }

    private static INodeProbe CreateProbe(IServiceProvider process)
    {
        if (process.GetService<INodeProbe>() is { } given)
            return given;
        NodeProbe probe = ActivatorUtilities.CreateInstance<NodeProbe>(process);
        probe.Committee = process.GetRequiredService<CommitteeProbe>();
        probe.Outages = new OutageLog(process.GetRequiredService<ILogger<NodeProbe>>());
        return probe;
    }

    private static NetworkTrends CreateTrends(IServiceProvider process)
    {
        NetworkTrends trends = ActivatorUtilities.CreateInstance<NetworkTrends>(process);
        trends.Nodes = ActivatorUtilities.CreateInstance<NodeSampler>(process, CreateProbe(process));
        return trends;
    }

    private static NetworkWatch CreateWatch(IServiceProvider process, NetworkTrends trends, DashboardOptions options)
    {
        EpochHistorian historian = ActivatorUtilities.CreateInstance<EpochHistorian>(process);
        NetworkWatch watch = ActivatorUtilities.CreateInstance<NetworkWatch>(process, CreateProbe(process), historian, trends);
        watch.Board = process.GetService<HealthRegistry>();
        watch.Epochs = historian.Epochs = process.GetRequiredService<EpochArchive>();
        watch.Needed = process.GetRequiredService<NeededBlobs>();
        watch.Consensus = process.GetService<ConsensusMonitor>();
        // Only a silo can query other processes.
        NetworkSurvey? survey = process.GetService<ISiloStatusOracle>() is null ? null : process.GetRequiredService<NetworkSurvey>();
        TimeProvider time = process.GetRequiredService<NetworkClock>().Underlying;
        watch.Status = survey is null ? null : new StatusFeed(survey, time);
        watch.Names = new AccountNames(process.GetRequiredService<ProcessIdentity>(), options.IsDevelopment);
        watch.Keys = process.GetService<KeyLocation>();
        (watch.HasS3, watch.PrefersBalanced) = (options.S3.IsServed, options.S3.PrefersBalanced);
        watch.HasDisks = process.GetService<DiskReport>()?.ListDisks() is [_, ..];
        return watch;
    }

    private static QuiltFiles GetQuiltFiles(IServiceProvider process)
    {
        TimeProvider time = process.GetRequiredService<NetworkClock>().Underlying;
        return process.GetService<QuiltFiles>()
            ?? ActivatorUtilities.CreateInstance<QuiltFiles>(process, new MemoryBudget(QuiltMemory, time), time);
    }

    /// <summary>Serves the dashboard.</summary>
    public static WebApplication MapWalrusDashboard(this WebApplication app)
    {
        ArgumentNullException.ThrowIfNull(app);
        DashboardOptions options = app.Services.GetRequiredService<DashboardOptions>();
        app.UseBasePath(options);
        app.UseSecurityHeaders(options);
        app.UseWhen(
            static http => http.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase),
            static pages => pages.UseStatusCodePagesWithReExecute("/not-found"));
        // Routing must come after the middleware that rewrites paths.
        app.UseRouting();
        app.Services.GetService<SignInGate>()?.Use(app);
        app.UseOwners();
        app.UseAntiforgery();
        app.MapEmbeddedFiles();
        ZipDownloads.Map(app);
        // The security headers already include the frame-ancestors policy.
        app.MapRazorComponents<App>().AddInteractiveServerRenderMode(static server => server.ContentSecurityFrameAncestorsPolicy = null);
        return app;
    }
}

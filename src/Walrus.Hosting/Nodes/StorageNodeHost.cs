using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Gateway.LedgerApi;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Transport;
using Walrus.Node.Challenges;
using Walrus.Node.Documents;
using Walrus.Node.Healing;
using Walrus.Node.Http;
using Walrus.Node.Pending;
using Walrus.Node.Services;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Http.OpenApi;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.ServiceDefaults;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Hosts the HTTP API of one storage node as a separate web application inside the process. For both clients and peers, a node is stopped
/// when its listener is closed (interfaces 4).
/// </summary>
/// <remarks>
/// One web application with many listeners could not close a single one, so a stopped node would not refuse connections as a dead machine
/// does. A process for each node would take about 100 MB. The store and the keys belong to the process's host, and outlive the web
/// application. So do the meter factory and the loggers: with separate meter factories, stopping one listener would end the others' metric
/// streams of the same name.
/// </remarks>
internal sealed class StorageNodeHost(HostedNode hosted, IServiceProvider services) : IAsyncDisposable
{
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(2);

    private readonly INodeTransport _transport = services.GetRequiredService<INodeTransport>();
    private readonly TimeProvider _time = services.GetRequiredService<NetworkClock>().Underlying;
    private readonly SemaphoreSlim _switch = new(1, 1);
    private WebApplication? _application;
    private volatile bool _waitsToJoin;

    public HostedNode Hosted => hosted;

    /// <summary>The faults injected into this node. They persist when the node is stopped and started.</summary>
    public NodeFaults Faults { get; } = new(hosted.Node, services.GetRequiredService<NetworkClock>().Underlying);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await services.GetRequiredService<LedgerReplica>().WaitForPositionAsync(1, cancellationToken);
        _waitsToJoin = false;
        await OpenAsync(cancellationToken);
    }

    /// <summary>Serves reads while the process cannot join the cluster. Reads need the ledger but do not call any grains.</summary>
    public async Task ServeReadsAsync(CancellationToken cancellationToken)
    {
        LedgerReplica replica = services.GetRequiredService<LedgerReplica>();
        await replica.StartAsync(CancellationToken.None);
        await replica.WaitForPositionAsync(1, cancellationToken);
        await replica.WaitUntilCaughtUpAsync(cancellationToken);
        _waitsToJoin = true;
        await ListenAsync(cancellationToken);
    }

    public async Task StopAsync(CancellationToken cancellationToken) => await CloseAsync();

    /// <summary>Starts listening, and resumes following the ledger and healing. Does nothing if the node is already running.</summary>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        if (await ListenAsync(cancellationToken))
            services.GetRequiredService<IGrainFactory>().GetGrain<INodeGrain>(hosted.Node.Name).WakeAsync().Ignore();
    }

    /// <summary>Starts the listener. Returns false if the node is already listening.</summary>
    private async Task<bool> ListenAsync(CancellationToken cancellationToken)
    {
        await _switch.WaitAsync(cancellationToken);
        try
        {
            if (_application is not null)
                return false;
            _application = await StartApplicationAsync(cancellationToken);
            hosted.Node.Stopped = false;
            _transport.Opened(hosted, _application.Services);
            return true;
        }
        finally
        {
            _switch.Release();
        }
    }

    /// <summary>Stops accepting connections and signing. Does nothing if the node is already stopped.</summary>
    public async Task CloseAsync()
    {
        await _switch.WaitAsync();
        try
        {
            if (_application is null)
                return;
            hosted.Node.Stopped = true;
            _transport.Closing(hosted);
            using CancellationTokenSource drained = new(DrainLimit, _time);
            await _application.StopAsync(drained.Token);
            await _application.DisposeAsync();
            _application = null;
        }
        finally
        {
            _switch.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        _switch.Dispose();
    }

    private async Task<WebApplication> StartApplicationAsync(CancellationToken cancellationToken)
    {
        WebApplication application = Build();
        try
        {
            await application.StartAsync(cancellationToken);
            return application;
        }
        catch
        {
            hosted.Node.Stopped = true;
            await application.DisposeAsync();
            throw;
        }
    }

    private WebApplication Build()
    {
        WebApplicationBuilder builder = SocketListener.CreateBuilder();
        builder.AddListenerDefaults(services).StartNoTraces();
        ProcessHealth.AddTo(builder, services, ListenerRoles.Node);
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(ConnectionMemory.OfProcess);
        StorageNodeService service = CreateService();
        builder.Services.AddSingleton<Func<IInProcessNode?>>(() => Faults.AffectsAnswers ? null : service);
        _transport.Configure(builder.WebHost, hosted);
        WebApplication application = builder.Build();
        application.UseWalrusHttpConventions(HttpSurface.StorageNode);
        application.Use(next => http => _waitsToJoin && NeedsCluster(http.Request) ? RefuseUntilJoinedAsync(http) : next(http));
        application.Use(Faults.InvokeAsync);
        application.MapDefaultEndpoints();
        NodeReadiness readiness = new(
            async token => (await service.HealthAsync(detailed: false, token)).ShardSummary,
            services.GetRequiredService<HealthRegistry>(), () => _waitsToJoin, _time);
        application.MapGet(NodeReadiness.Path, readiness.RespondAsync);
        application.MapStorageNodeApi(service);
        application.MapCheckpointApi(services.GetRequiredService<IGrainFactory>().GetGrain<INodeGrain>(hosted.Node.Name));
        application.MapChallengeApi(CreateDesk());
        application.MapNodeLedgerApi(services, hosted.Node);
        application.MapConsensusApi(hosted.Node, services.GetRequiredService<ConsensusInbox>(), _time);
        application.MapApiPage(NodeDocument.Create);
        return application;
    }

    private static bool NeedsCluster(HttpRequest request)
    {
        if (!request.Path.StartsWithSegments("/v1/blobs", out PathString rest))
            return request.Path.StartsWithSegments("/v1") && !request.Path.StartsWithSegments("/v1/migrate");
        bool isRead = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        return !isRead || $"{rest}".Contains("/confirmation/", StringComparison.OrdinalIgnoreCase);
    }

    private static Task RefuseUntilJoinedAsync(HttpContext http)
    {
        const string Message = "this node cannot reach its cluster, so it serves only reads; please try again later";
        ErrorEnvelope refusal = new(ErrorStatus.Unavailable, StorageNodeReason.Unavailable.WireName(), ErrorDomains.Storage, Message);
        http.Response.Headers.RetryAfter = "5";
        return Results.Text(refusal.ToJsonUtf8(), WalrusJson.MediaType, refusal.HttpCode).ExecuteAsync(http);
    }

    private ChallengeDesk CreateDesk() => new(
        hosted.Node,
        services.GetRequiredService<LedgerReplica>(),
        services.GetRequiredService<CommitteeDirectory>(),
        services.GetRequiredService<ChallengeMembers>().For(hosted.Node).Answers,
        services.GetRequiredService<ReadPause>());

    private StorageNodeService CreateService() => new(
        hosted.Node,
        services.GetRequiredService<LedgerReplica>(),
        services.GetRequiredService<CommitteeDirectory>(),
        services.GetRequiredService<IGrainFactory>(),
        services.GetRequiredService<NodeHealers>().For(hosted.Node),
        services.GetRequiredService<BoundedWork>(),
        _time,
        services.GetRequiredService<ReadPause>(),
        services.GetRequiredService<PendingUploadOptions>(),
        services.GetRequiredService<ILogger<StorageNodeService>>());
}

/// <summary>Opens and closes the listeners of all storage nodes of the process.</summary>
internal sealed class StorageNodeHosts(IEnumerable<StorageNodeHost> hosts) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => Task.WhenAll(hosts.Select(host => host.StartAsync(cancellationToken)));

    public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAll(hosts.Select(host => host.StopAsync(cancellationToken)));
}

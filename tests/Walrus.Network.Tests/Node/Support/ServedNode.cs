using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Work;
using Walrus.Hosting.Transport;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing;
using Walrus.Node.Http;
using Walrus.Node.Pending;
using Walrus.Node.Services;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.ServiceDefaults;
using Walrus.Testing;

namespace Walrus.Network.Tests.Node.Support;

/// <summary>A second server for one of the network's nodes, whose limits, store and log the test controls.</summary>
internal sealed class ServedNode : IAsyncDisposable
{
    private readonly WebApplication _application;
    private readonly SocketTransport _transport;

    private ServedNode(
        WebApplication application, SocketTransport transport, StorageNodeService service,
        LocalNode node, WatchedStore store, ConcurrentQueue<string> log)
    {
        (_application, _transport, Service, Local, Store, Log) = (application, transport, service, node, store, log);
        Address = ListeningNodes.LoopbackAddressOf(application.Services);
        Api = new NodeApi(new HttpClient { BaseAddress = Address });
    }

    public StorageNodeService Service { get; }

    public LocalNode Local { get; }

    public WatchedStore Store { get; }

    /// <summary>Warnings and errors.</summary>
    public ConcurrentQueue<string> Log { get; }

    /// <summary>The address that the server listens on.</summary>
    public Uri Address { get; }

    public NodeApi Api { get; }

    public static async Task<ServedNode> StartAsync(
        WalrusTestNode original, StorageNodeApiOptions? options = null, TimeProvider? time = null,
        PendingUploadOptions? pending = null, ReadPause? pause = null, IGrainFactory? grains = null)
    {
        IServiceProvider services = original.Services;
        LocalNode local = services.GetRequiredService<LocalNodes>().Get(original.Name);
        WatchedStore store = new(local.Store);
        LocalNode node = new()
        {
            Name = local.Name,
            Index = local.Index,
            Url = local.Url,
            ProtocolKey = local.ProtocolKey,
            Account = local.Account,
            Store = store,
        };
        ConcurrentQueue<string> log = new();
        using ILoggerFactory loggers = LoggerFactory.Create(logging => logging.AddProvider(new Listener(log)));
        grains ??= services.GetRequiredService<IGrainFactory>();
        StorageNodeService service = new(
            node, services.GetRequiredService<LedgerReplica>(), services.GetRequiredService<CommitteeDirectory>(), grains,
            services.GetRequiredService<NodeHealers>().For(local), services.GetRequiredService<BoundedWork>(), time ?? TimeProvider.System,
            pause, pending, logger: loggers.CreateLogger<StorageNodeService>());
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        SocketTransport transport = new();
        transport.Configure(builder.WebHost, new HostedNode(node, new IPEndPoint(IPAddress.Loopback, 0)));
        builder.Logging.ClearProviders().SetMinimumLevel(LogLevel.Warning).AddProvider(new Listener(log));
        WebApplication application = builder.Build();
        application.UseWalrusHttpConventions(HttpSurface.StorageNode);
        application.MapStorageNodeApi(service, options);
        application.MapCheckpointApi(grains.GetGrain<INodeGrain>(node.Name));
        await application.StartAsync(TestContext.Current.CancellationToken);
        return new ServedNode(application, transport, service, node, store, log);
    }

    public async ValueTask DisposeAsync()
    {
        Api.Dispose();
        await _application.DisposeAsync();
        _transport.Dispose();
    }

    private sealed class Listener(ConcurrentQueue<string> log) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            log.Enqueue($"{logLevel}: {formatter(state, exception)}");

        public void Dispose()
        {
        }
    }
}

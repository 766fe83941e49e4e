using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Parameters;
using Walrus.Gateway;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Documents;
using Walrus.Gateway.Evm;
using Walrus.Gateway.Resuming;
using Walrus.Hosting.Gateway;
using Walrus.Network.Support.Gateway.Documents;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Testing;

namespace Walrus.Network.Support.Gateway;

/// <summary>A gateway for an in-memory network that runs the product's real web server on a free loopback port.</summary>
internal sealed class SocketGateway : IAsyncDisposable
{
    private static readonly ApiContract Contract = new(GatewayDocument.Create());

    private readonly GatewayHost _gateway;

    private SocketGateway(GatewayHost gateway)
    {
        _gateway = gateway;
        SocketsHttpHandler handler = new()
        {
            RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
            ResponseHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
        };
        Http = new HttpClient(new ContractHandler(handler, Contract)) { BaseAddress = new Uri(gateway.Application.Urls.Single()) };
    }

    public HttpClient Http { get; }

    /// <summary>Starts the gateway.</summary>
    /// <param name="change">Modifies the settings of the network's own gateway.</param>
    /// <param name="look">Intercepts every blob request to the storage nodes. A response that it returns replaces the node's.</param>
    /// <param name="find">Finds other gateways of the cluster.</param>
    /// <param name="keeper">Handles the keeper's routes.</param>
    /// <param name="readMemory">The memory budget for the reads that <paramref name="look"/> intercepts.</param>
    /// <param name="parts">Modifies the folders and keys of the network's own gateway.</param>
    public static async Task<SocketGateway> StartAsync(
        WalrusNetwork network, Func<GatewaySettings, GatewaySettings>? change = null,
        Func<HttpRequestMessage, HttpResponseMessage?>? look = null, FindGateway? find = null, IKeeperService? keeper = null,
        long readMemory = 64 << 20, Func<GatewayParts, GatewayParts>? parts = null)
    {
        IServiceProvider services = network.Services(0);
        if (change is not null)
            services = new Instead(services, change(services.GetRequiredService<GatewaySettings>()));
        if (parts is not null)
            services = new Instead(services, parts(services.GetRequiredService<GatewayParts>()));
        if (look is not null)
            services = new Instead(services, ReaderThatSees(look, network, readMemory));
        if (find is not null)
            services = new Instead(services, find);
        if (keeper is not null)
            services = new Instead(services, keeper);
        services = new Instead(services, new BlobServices(services, services.GetRequiredService<GatewaySettings>()));
        GatewayHost gateway = new(services, new SocketGatewayListener(new IPEndPoint(IPAddress.Loopback, 0)));
        await gateway.StartAsync(TestContext.Current.CancellationToken);
        return new SocketGateway(gateway);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _gateway.DisposeAsync();
    }

    private static BlobReader ReaderThatSees(Func<HttpRequestMessage, HttpResponseMessage?> look, WalrusNetwork network, long memory)
    {
        IServiceProvider services = network.Services(0);
        WatchedConnector way = new(services.GetRequiredService<IStorageNodeConnector>(), request => Task.FromResult(look(request)));
        StorageNodeClients nodes = new(way, new RedStuffParameters(network.LedgerGenesis.Shards), TimeProvider.System);
        return new BlobReader(
            nodes, new MemoryBudget(memory, TimeProvider.System), services.GetRequiredService<BoundedWork>(), TimeProvider.System);
    }

    /// <summary>A service provider that replaces one of the network's services.</summary>
    private sealed class Instead(IServiceProvider services, object other) : IServiceProvider
    {
        public object? GetService(Type serviceType) => serviceType.IsInstanceOfType(other) ? other : services.GetService(serviceType);
    }
}

using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Dashboard;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Dashboard.Watching;

public sealed class NetworkWatchTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Viewers_see_changes_to_blobs_nodes_and_epochs()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 7 });
        IServiceProvider services = network.Services(0);
        await using NetworkWatch watch = ActivatorUtilities.CreateInstance<NetworkWatch>(
            services, ActivatorUtilities.CreateInstance<NodeProbe>(services), ActivatorUtilities.CreateInstance<EpochHistorian>(services));
        Assert.Null(watch.Current);
        NetworkView first = await watch.LookAsync().WaitAsync(Limit);
        Assert.Equal((Level.Good, 0), (first.Health.Level, first.Moment.Ledger.Blobs));

        using Signal signal = new(watch);
        await network.Client.StoreAsync(new byte[1000], epochs: 3);
        await network.Client.StoreAsync(new byte[234], epochs: 1);
        await signal.WaitAsync(static view => view.Moment is { Ledger.Blobs: 2, UserBytes: 1234 });
        await network.Nodes[3].StopAsync();
        await signal.WaitAsync(static view => view.Health.Sentence.StartsWith("1 of 10 nodes is down", StringComparison.Ordinal));
        await network.Clock.AdvanceEpochsAsync(1);
        await signal.WaitAsync(static view => view.Clock.Epoch == 2 && view.Moment.History.Find(1) is { Rewards.Bucket: > 0 });
        Assert.Equal(1000UL, watch.Current!.Moment.UserBytes);
    }

    [Fact]
    public async Task A_failed_refresh_is_reported_in_the_view_and_in_the_health_check()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4 });
        BreakableProbe probe = new(network.Services(0));
        ServiceCollection parts = [];
        parts.AddParts(probe, new DashboardOptions(GatewayPort: null));
        await using ServiceProvider dashboard = parts.BuildServiceProvider();
        using Signal signal = new(dashboard.GetRequiredService<NetworkWatch>());
        await signal.WaitAsync(static view => view.Moment.Trouble is null);

        probe.IsBroken = true;
        await signal.WaitAsync(static view => view.Moment.Trouble is not null);
        Assert.Matches("\ndashboard_failing: .* The probe is broken.", await AskAsync());
        probe.IsBroken = false;
        await signal.WaitAsync(static view => view.Moment.Trouble is null);
        Assert.DoesNotContain("dashboard_failing", await AskAsync(), StringComparison.Ordinal);

        Task<string> AskAsync() => network.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative));
    }

    [Fact]
    public async Task A_node_counts_as_down_if_another_node_responds_at_its_address()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4 });
        IServiceProvider services = network.Services(0);
        using FirstNodeOnly connector = new(services.GetRequiredService<IStorageNodeConnector>());
        StorageNodeClients clients = new(connector, new RedStuffParameters(4), TimeProvider.System);
        NodeProbe probe = ActivatorUtilities.CreateInstance<NodeProbe>(services, clients);
        Assert.Single(await probe.AskAsync(TestContext.Current.CancellationToken), static sign => sign.Value.Answers);
    }

    /// <summary>Sends every request to the first node.</summary>
    private sealed class FirstNodeOnly(IStorageNodeConnector inner) : HttpMessageHandler, IStorageNodeConnector
    {
        public HttpMessageHandler HandlerFor(Uri nodeUrl) => this;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            using HttpMessageInvoker first = new(inner.HandlerFor(WalrusNetwork.UrlOf(0)), disposeHandler: false);
            request.RequestUri = new Uri(WalrusNetwork.UrlOf(0), request.RequestUri!.PathAndQuery);
            return await first.SendAsync(request, cancellationToken);
        }
    }

    /// <summary>A probe that can be made to fail. It also wraps the process's services to register itself as their probe.</summary>
    private sealed class BreakableProbe(IServiceProvider process) : INodeProbe, IServiceProvider
    {
        public bool IsBroken { get; set; }

        public object? GetService(Type serviceType) => serviceType == typeof(INodeProbe) ? this : process.GetService(serviceType);

        public Task<ImmutableDictionary<ObjectId, NodeSign>> AskAsync(CancellationToken cancellation) => IsBroken
            ? throw new IOException("The probe is broken.")
            : ActivatorUtilities.CreateInstance<NodeProbe>(process).AskAsync(cancellation);
    }

    /// <summary>A viewer that waits until the view meets a condition.</summary>
    private sealed class Signal : IDisposable
    {
        private readonly NetworkWatch _watch;
        private readonly IDisposable _viewer;
        private readonly SemaphoreSlim _seen = new(0);

        public Signal(NetworkWatch watch)
        {
            _watch = watch;
            _viewer = watch.Watch(() => _seen.Release());
        }

        public async Task WaitAsync(Func<NetworkView, bool> condition)
        {
            while (!condition(await _watch.LookAsync().WaitAsync(Limit)))
                Assert.True(await _seen.WaitAsync(Limit));
        }

        public void Dispose()
        {
            _viewer.Dispose();
            _seen.Dispose();
        }
    }
}

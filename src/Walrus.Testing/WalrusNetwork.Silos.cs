using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;
using Walrus.Client.Ledger;
using Walrus.Client.Writing;
using Walrus.Gateway;
using Walrus.Hosting;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Silos;
using Walrus.Hosting.Start;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.ServiceDefaults;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Devices;

namespace Walrus.Testing;

/// <content>Builds the silos: one cluster, or one for each operator.</content>
public sealed partial class WalrusNetwork
{
    // Use longer deadlines, because tests share the processors, and starting a silo pauses the whole process for a garbage collection.
    private Deadlines _deadlines = new(Stretch: 4);

    /// <summary>The number of silos in all clusters.</summary>
    private int Processes => Math.Max(_options.Silos, _options.Operators);

    /// <summary>Gives all silos the deadlines of a real server, so that they treat a slow node as a real server would.</summary>
    internal void UseProductionDeadlines()
    {
        _deadlines = Deadlines.Production;
        foreach (InProcessSiloHandle silo in _silos.Values.Where(static silo => silo.IsActive))
            silo.ServiceProvider.GetRequiredService<NetworkClock>().Deadlines = _deadlines;
    }

    internal async Task StopOperatorAsync(int number)
    {
        await KillSiloAsync(number);
        await _clusters[number].DisposeAsync();
        _clusters.TryRemove(number, out _);
    }

    internal async Task StartOperatorAsync(int number)
    {
        await FollowerStart.FoundAsync(Operators[number].Journal, _genesis, CancellationToken.None);
        InProcessTestCluster cluster = _clusters[number] = TestClusters.Create(silos: 1, (_, host) => ConfigureSilo(number, host));
        await cluster.DeployAsync();
        _silos[number] = cluster.Silos[0];
        if (number != 0)
            return;
        _cluster = cluster;
        ConnectGateway();
    }

    internal HttpMessageHandler CreateGatewayHandler(int silo)
    {
        IServiceProvider gateway = Services(silo).GetRequiredService<GatewayHost>().Application.Services;
        return ((TestServer)gateway.GetRequiredService<Microsoft.AspNetCore.Hosting.Server.IServer>()).CreateHandler();
    }

    private string FolderOf(int silo) =>
        Operators.Count == 0 ? _folder : Directory.CreateDirectory(Path.Combine(_folder, $"{silo}")).FullName;

    private async Task DeployAsync()
    {
        if (Operators.Count > 0)
        {
            foreach (WalrusTestOperator each in Operators)
                await StartOperatorAsync(each.Index);
            return;
        }

        _cluster = _clusters[0] = TestClusters.Create(_options.Silos, (silo, host) => ConfigureSilo(NumberOf(silo.SiloName), host));
        await _cluster.DeployAsync();
        for (int silo = 0; silo < _options.Silos; silo++)
            _silos[silo] = _cluster.Silos[silo];
        ConnectGateway();
    }

    private void ConnectGateway()
    {
        Gateway?.Dispose();
        Gateway = new HttpClient(CreateGatewayHandler()) { BaseAddress = new Uri("http://localhost") };
        S3.Links?.Follow(Services(0).GetRequiredService<ClockDriver>());
    }

    private async Task WaitUntilOpenAsync(CancellationToken cancellationToken)
    {
        LedgerReplica ledger = Ledger;
        for (Task moved = ledger.NextMove(); ledger.Read(static machine => machine.EpochStatus.StartMs is null); moved = ledger.NextMove())
            await moved.WaitAsync(TimeSpan.FromSeconds(60), cancellationToken);
    }

    private void ConfigureSilo(int number, IHostApplicationBuilder builder)
    {
        (WalrusTestOperator? owner, string folder) = (Operators.ElementAtOrDefault(number), FolderOf(number));
        bool hasGateway = number == 0 || owner is not null;
        HostedNode[] nodes = [.. Enumerable.Range(0, _stores.Length).Where(index => index % Processes == number).Select(Hosted)];
        NetworkClock clock = owner is null
            ? new(TimeProvider.System, _options.StartTime) { IsCalendar = _options.LikeProduction }
            : new(owner.Time) { IsCalendar = _options.LikeProduction };
        clock.Deadlines = _deadlines;
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        _log.Attach(builder.Logging, number);
        builder.AddServiceDefaults();
        builder.Services.CollectOnlyOwnMetrics();
        OrleansDefaults.Apply(builder.Configuration, folder);
        builder.Services.AddSingleton<IGatewayListener, MemoryGatewayListener>();
        // Tests inspect the nodes right after storing a blob, so the gateway waits for all nodes instead of finishing the upload in the
        // background.
        builder.Services.AddSingleton(new BlobUploaderOptions { WaitsForStoppedNodes = false });
        builder.UseOrleans(orleans => orleans.UseWalrusRoles(nodes, gateway: null));
        builder.AddWalrus(new ProcessParts
        {
            Founding = new LedgerFounding(_genesis, _options.Signatures ?? Signatures),
            Journal = owner?.Journal ?? _journal,
            Consensus = new() { IsDevelopment = true, Device = owner?.Device ?? new(static () => new MemoryDevice()) },
            Following = _options.StartsWithOneOrderer && number > 0
                ? new([LedgerSource.OfNode(owner!.Transport, UrlOf(0), networkKey: default)]) { FollowsAnyClock = true }
                : null,
            Checkpoints = _checkpoints.GetOrAdd(number, static _ => new MemoryCheckpointStore()),
            Clock = clock,
            Transport = owner?.Transport ?? _transport,
            Nodes = nodes,
            TakesDevelopmentControls = true,
            StatesRelease = _options.StatesReleases,
            NodeSettings = new() { Scrub = _options.Scrub },
            Account = hasGateway ? _keys.Account(NetworkFounder.GatewayName(number)) : nodes[0].Node.Account,
            S3 = number == 0 ? S3.Parts : null,
            GatewaySettings = hasGateway ? new() { EncodeMemory = _options.EncodeMemory } : new(),
            Gateway = !hasGateway ? null : new GatewayParts
            {
                SpoolFolder = Path.Combine(folder, "spool"),
                ChallengeFolder = Path.Combine(folder, "challenges"),
                Vouchers = owner?.Vouchers ?? _vouchers,
                Settlement = _options.Settlement,
                Development = _keys.Account(NetworkFounder.DevelopmentAccount),
                AdminToken = _options.AdminToken,
            },
        });
    }

    private HostedNode Hosted(int index)
    {
        string name = NetworkFounder.NodeName(index);
        return new HostedNode(
            new LocalNode
            {
                Name = name,
                Index = index,
                Url = UrlOf(index),
                ProtocolKey = _keys.Protocol(name),
                Account = _keys.Account(name),
                Store = _stores[index],
            },
            new IPEndPoint(IPAddress.Loopback, 0));
    }

    /// <summary>Parses the silo's number from the name that the test cluster gave it.</summary>
    private static int NumberOf(string siloName) =>
        int.Parse(siloName[(siloName.LastIndexOf('_') + 1)..], System.Globalization.CultureInfo.InvariantCulture);

    private sealed class MemoryGatewayListener : IGatewayListener
    {
        public void Configure(IWebHostBuilder web) => web.UseTestServer();
    }
}

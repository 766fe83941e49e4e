using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Walrus.Client.S3;
using Walrus.Core.Bcs;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>
/// Runs the servers of a simulation, and calls their development endpoints. By default, it runs one server with SQLite. With a PostgreSQL
/// database, it runs a cluster: the first host has the storage nodes, and requests alternate between two gateways.
/// </summary>
internal sealed class Site : IAsyncDisposable
{
    /// <summary>
    /// The timeout for each request. Advancing the clock waits for maintenance, so this timeout also catches maintenance that never ends.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    // Advance the clock in small steps, because maintenance runs after each step and some tasks need the results of earlier ones.
    private static readonly TimeSpan ClockStep = TimeSpan.FromMinutes(10);

    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();
    private readonly List<SiteHost> _hosts = [];
    private readonly string? _database;
    private DateTimeOffset _stoppedAt;
    private int? _stoppedNode;
    private int _requests;

    public Site(Layout layout, string? database)
    {
        _database = database;
        _hosts.Add(new SiteHost(PathOf("first"), "node,gateway"));
        First.Options.AddRange(["--capacity", $"{layout.NodeMiB}MiB"]);
        if (database is null)
            First.Options.AddRange(["--nodes", $"{Layout.Nodes}", "--shards", $"{layout.Shards}", "--epoch", $"{Layout.EpochDays}d"]);
        else
            FoundCluster(layout, database);
        _hosts.ForEach(host => host.Options.AddRange(["--s3-inline", $"{layout.InlineKiB}KiB"]));
    }

    public SiteHost First => _hosts[0];

    public S3Client S3 => Interlocked.Increment(ref _requests) % 2 == 0 && _hosts[^1].Services is not null ? _hosts[^1].S3 : First.S3;

    /// <summary>The network's time on the host that is furthest ahead.</summary>
    public DateTimeOffset Now => _hosts.Max(static host => host.Services?.GetRequiredService<NetworkClock>().GetUtcNow()) ?? _stoppedAt;

    public IEnumerable<string> Log => _hosts.SelectMany(static host => host.Log.TakeLast(15));

    public string PathOf(string name) => _folder.Of(name);

    public Task<S3StatusBody> GetStatusAsync() => First.S3.GetStatusAsync(CancellationToken.None);

    public async Task StartAsync()
    {
        foreach (SiteHost host in _hosts)
            await host.StartAsync();
    }

    public async Task StopAsync(bool withSnapshot = true)
    {
        (_stoppedAt, _stoppedNode) = (Now, null);
        if (!withSnapshot)
            _hosts.ForEach(static host => host.SkipLastSnapshot());
        foreach (SiteHost host in Enumerable.Reverse(_hosts))
            await host.StopAsync();
    }

    /// <summary>
    /// Restoring the ledger sets the development clock back. This method advances the clock again, so that S3 never sees time go backwards.
    /// </summary>
    public async Task RestoreClockAsync()
    {
        await First.StartAsync(withS3: false);
        if (_stoppedAt - Now is { Ticks: > 0 } lost)
            await AdvanceAsync(lost);
        await First.StopAsync();
    }

    public async Task WaitAsync(TimeSpan time)
    {
        for (TimeSpan left = time; left > TimeSpan.Zero; left -= ClockStep)
            await AdvanceAsync(left < ClockStep ? left : ClockStep);
    }

    public Task AdvanceAsync(TimeSpan time) => ControlAsync("clock/advance", new { seconds = (long)Math.Ceiling(time.TotalSeconds) });

    /// <summary>Restarts the previously stopped node, if any, and then stops the given node.</summary>
    public async Task StopNodeAsync(int index)
    {
        await StartNodeAsync();
        await ControlAsync($"nodes/{index}/stop", new { });
        _stoppedNode = index;
    }

    public async Task StartNodeAsync()
    {
        if (_stoppedNode is { } index)
            await ControlAsync($"nodes/{index}/start", new { });
        _stoppedNode = null;
    }

    public async Task LoseDatabaseAsync()
    {
        if (_database is null)
        {
            Directory.Delete(Path.Combine(First.Data, "s3"), recursive: true);
            return;
        }

        await using var source = NpgsqlDataSource.Create(_database);
        await using NpgsqlCommand drop = source.CreateCommand("DROP SCHEMA walrus_s3 CASCADE");
        await drop.ExecuteNonQueryAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (SiteHost host in Enumerable.Reverse(_hosts))
            await host.DisposeAsync();
        _folder.Dispose();
    }

    private async Task ControlAsync(string path, object body)
    {
        using HttpResponseMessage answer = await First.Gateway.PostAsJsonAsync($"/dev/v1/{path}", body);
        Assert.True(answer.IsSuccessStatusCode, $"{path}: {await answer.Content.ReadAsStringAsync()}");
    }

    private void FoundCluster(Layout layout, string database)
    {
        _hosts.Add(new SiteHost(PathOf("second"), "gateway"));
        NetworkPlan plan = new()
        {
            Name = "simulation",
            Shards = layout.Shards,
            Epoch = TimeSpan.FromDays(Layout.EpochDays),
            NodeUrls = [.. Enumerable.Range(First.Ports.NodeBase, Layout.Nodes).Select(static port => new Uri($"http://127.0.0.1:{port}"))],
            Capacity = layout.NodeMiB << 20,
            Gateways = _hosts.Count,
            Development = true,
        };
        string keys = PathOf("keys");
        string genesis = _folder.Write("genesis.bin", BcsFormat.ToBytes(NetworkFounder.Found(plan, new KeyRing(keys, seed: null))));
        foreach ((int index, SiteHost host) in _hosts.Index())
        {
            host.Options.AddRange(["--keys", keys, "--genesis", genesis, "--journal", "postgres"]);
            host.Options.AddRange(["--account", NetworkFounder.GatewayName(index)]);
            host.Settings["ConnectionStrings:walrusdb"] = database;
            host.Settings["Orleans:ClusterId"] = plan.Name;
            host.Settings["Orleans:ServiceId"] = plan.Name;
            host.Settings["Orleans:Endpoints:SiloPort"] = $"{FreePorts.Take()}";
            foreach (string section in new[] { "Clustering", "GrainStorage:Default" })
            {
                host.Settings[$"Orleans:{section}:ProviderType"] = "AdoNet";
                host.Settings[$"Orleans:{section}:ConnectionName"] = "walrusdb";
                host.Settings[$"Orleans:{section}:Invariant"] = "Npgsql";
            }
        }
    }
}

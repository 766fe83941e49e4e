using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Walrus.Ledger.Founding;
using Walrus.Network.Support.Server;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Runs two storage hosts and some gateways in the test's process. They share only a secret and a PostgreSQL database.</summary>
internal sealed class HostedCluster(string database, int gateways) : IAsyncDisposable
{
    public const int Nodes = 2;

    private readonly TemporaryFolder _root = new();
    private readonly int _firstPort = FreePorts.Take(3 * (Nodes + gateways));
    private readonly HostedServer?[] _hosts = new HostedServer?[Nodes + gateways];

    public string Database { get; set; } = database;

    public string Secret { get; set; } = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    public string GatewayRoles { get; set; } = "gateway,s3";

    /// <summary>Further options of every host.</summary>
    public List<string> Options { get; } = [];

    /// <summary>The clock with which each host starts the next time, or null for the right one.</summary>
    public TimeProvider?[] Clocks { get; } = new TimeProvider?[Nodes + gateways];

    public Action<IServiceCollection>? ReplaceInGateways { get; set; }

    public HostedServer this[int host] => _hosts[host]!;

    private IEnumerable<int> All => Enumerable.Range(0, _hosts.Length);

    public Task StartAllAsync() => Task.WhenAll(All.Select(host => StartAsync(host)));

    public async Task StartAsync(int host, params string[] options) =>
        _hosts[host] = await HostedServer.StartAsync([.. ArgumentsOf(host), .. options], SettingsOf(host), time: Clocks[host]);

    /// <summary>Starts a host as the program would. The task ends once the database allows the start.</summary>
    public async Task StartOrWaitAsync(int host, CancellationToken limit) => _hosts[host] = await HostedServer.StartAsync(
        ArgumentsOf(host), SettingsOf(host), host >= Nodes ? ReplaceInGateways : null, Clocks[host], waitsForRecovery: limit);

    public Task StopAllAsync() => Task.WhenAll(_hosts.OfType<HostedServer>().Select(static host => host.DisposeAsync().AsTask()));

    /// <summary>Does what <c>walrus cluster recover</c> does, and restarts each host as the program would.</summary>
    /// <param name="startsHosts">Whether the hosts are stopped. They are then started, and wait for the recovery.</param>
    public async Task<RecoveryOutcome> RecoverAsync(int? absent = null, bool keepsNames = false, bool startsHosts = false)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(5));
        Task? starts = startsHosts ? Task.WhenAll(All.Select(host => StartOrWaitAsync(host, limit.Token))) : null;
        await using ClusterRecovery recovery = new(Database, ClusterSecret.TryParse(Secret), TimeProvider.System, static _ => { });
        RecoveryPlan plan = await recovery.PlanAsync(limit.Token) with { KeepsNames = keepsNames };
        plan.RequireCertain();
        Assert.True(plan.IsNeeded);
        plan.RequirePossible(discardsNewer: false);
        Task restarts = starts ?? Task.WhenAll(All.Where(host => host != absent).Select(host => RestartWhenAskedAsync(host, limit.Token)));
        await recovery.RunAsync(plan, limit.Token);
        await restarts;
        return (await recovery.WaitForHostsAsync(plan, limit.Token)).Report;
    }

    public async Task<object?> QueryAsync(string sql)
    {
        await using NpgsqlConnection connection = new($"{Database};Pooling=false");
        await connection.OpenAsync();
#pragma warning disable CA2100 // The text is the test's own.
        await using NpgsqlCommand command = new(sql, connection);
#pragma warning restore CA2100
        return await command.ExecuteScalarAsync();
    }

    public string DataOf(int host) => Path.Combine(_root.Path, $"host-{host}");

    public string[] ArgumentsOf(int host)
    {
        string[] role = host >= Nodes
            ? ["--roles", GatewayRoles, "--gateway-port", $"{PortOf(host)}", "--s3-port", $"{PortOf(host) + 1}"]
            : ["--roles", "node", "--node-port", $"{PortOf(host)}"];
        return ["--data", DataOf(host), "--bind", "127.0.0.1", "--nodes", $"{Nodes}", "--shards", "10", .. role, .. Options];
    }

    public Dictionary<string, string> SettingsOf(int host) => new()
    {
        ["Walrus:ClusterSecret"] = Secret,

        // Each host gets a pool of its own, as in a process of its own.
        ["ConnectionStrings:walrusdb"] = $"{Database};Application Name=host-{host}",
        ["Orleans:Endpoints:SiloPort"] = $"{PortOf(host) + 2}",
    };

    public async ValueTask DisposeAsync()
    {
        await StopAllAsync();
        _root.Dispose();
    }

    private int PortOf(int host) => _firstPort + 3 * host;

    private async Task RestartWhenAskedAsync(int host, CancellationToken limit)
    {
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using (this[host].Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(asked.SetResult))
            await asked.Task.WaitAsync(limit);
        await this[host].DisposeAsync();
        await StartOrWaitAsync(host, limit);
    }
}

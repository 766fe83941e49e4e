using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Grains.Ledger;
using Walrus.Server.Tests.Disks;
using Walrus.Support.Servers;

namespace Walrus.Server.Tests.Recovery;

/// <summary>Tests a cluster of two storage hosts and a gateway. The three share only the cluster secret and PostgreSQL.</summary>
[Needs(Tool.Postgres)]
public sealed class ClusterRecoveryTests(PostgresServer postgres) : IAsyncDisposable
{
    private const int Gateway = 2;

    private readonly TemporaryFolder _root = new();
    private readonly string _secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private readonly int[][] _ports = [.. Enumerable.Range(0, 3).Select(static _ => new[] { FreePorts.Take(), FreePorts.Take() })];
    private readonly int _s3Port = FreePorts.Take();
    private readonly HostedServer?[] _hosts = new HostedServer?[3];
    private string _database = "";

    [Fact]
    public async Task A_cluster_whose_database_is_lost_gets_back_every_object_of_its_last_snapshot()
    {
        _database = await postgres.CreateDatabaseAsync($"lost_{Guid.NewGuid():N}");
        await Task.WhenAll(StartAsync(0), StartAsync(1), StartAsync(Gateway));
        using S3Users users = new(DataOf(Gateway));
        await users.CreateBucketAsync();
        await users.PutBothSizesAsync("first");
        await users.ChangeSettingsAsync();
        await users.Management.TakeSnapshotAsync(CancellationToken.None);
        await WaitForCopiesAsync();
        await postgres.DropDatabaseAsync(_database);
        await StopAsync();

        _database = await postgres.CreateDatabaseAsync($"empty_{Guid.NewGuid():N}");
        string refusal = await HostedServer.RefusalAsync(ArgumentsOf(0), SettingsOf(0));
        Assert.Contains("walrus restore --from-disks", refusal, StringComparison.Ordinal);
        (await RecoveryChecks.RunAsync(["restore", "--from-disks", .. ArgumentsOf(0)], SettingsOf(0))).Succeeded();
        await Task.WhenAll(StartAsync(0), StartAsync(1, "--ledger-was-restored"), StartAsync(Gateway, "--ledger-was-restored"));
        await users.Management.RestoreAsync(CancellationToken.None);

        await users.PutBothSizesAsync("second");
        await users.VerifyAsync();
        await WaitForCopiesAsync();
    }

    [Fact]
    public async Task A_new_gateway_whose_clock_is_behind_gets_the_trusted_time_from_the_database()
    {
        _database = await postgres.CreateDatabaseAsync($"clock_{Guid.NewGuid():N}");
        await Task.WhenAll(StartAsync(0), StartAsync(1), StartAsync(Gateway));
        await new S3Probe(DataOf(Gateway)).CallAsync("PUT /photos");
        DateTimeOffset before = DateTimeOffset.UtcNow;
        await new S3Probe(DataOf(Gateway)).CallAsync("PUT /photos/first", "first");
        await _hosts[Gateway]!.StopAsync();
        Directory.Delete(DataOf(Gateway), recursive: true);
        ShiftedClock behind = new(TimeSpan.FromHours(-3));

        _hosts[Gateway] = await HostedServer.StartAsync(ArgumentsOf(Gateway), SettingsOf(Gateway), time: behind);

        S3Probe root = new(DataOf(Gateway)) { Clock = behind };
        await root.CallAsync("PUT /photos/second", "second");
        string modified = (await root.CallAsync("GET /photos?prefix=second")).ValueOf("LastModified");
        Assert.True(DateTimeOffset.Parse(modified, null) >= before, modified);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _root.Dispose();
    }

    private async Task WaitForCopiesAsync()
    {
        const string Ready = "The ledger can be rebuilt without its database. 2 hosts have a current copy.";
        await _hosts[Gateway]!.Gateway.WaitForAsync("both hosts have a copy", static status => status.DescribeRecovery() == Ready);
        await _hosts[0]!.Services.GetRequiredService<LedgerReplica>().CatchUpAsync();
        await _hosts[0]!.Services.WaitForCopiesAsync(1);
    }

    private async Task StartAsync(int host, params string[] options) =>
        _hosts[host] = await HostedServer.StartAsync([.. ArgumentsOf(host), .. options], SettingsOf(host));

    private Task StopAsync() => Task.WhenAll(_hosts.OfType<HostedServer>().Select(static host => host.DisposeAsync().AsTask()));

    private string DataOf(int host) => Path.Combine(_root.Path, $"host-{host}");

    private string[] ArgumentsOf(int host)
    {
        string[] role = host == Gateway
            ? ["--roles", "gateway,s3", "--gateway-port", $"{_ports[host][0]}", "--s3-port", $"{_s3Port}"]
            : ["--roles", "node", "--node-port", $"{_ports[host][0]}"];
        return ["--data", DataOf(host), "--bind", "127.0.0.1", "--nodes", "2", "--shards", "10", .. role];
    }

    private Dictionary<string, string> SettingsOf(int host) => new()
    {
        ["Walrus:ClusterSecret"] = _secret,
        ["ConnectionStrings:walrusdb"] = _database,
        ["Orleans:Endpoints:SiloPort"] = $"{_ports[host][1]}",
    };
}

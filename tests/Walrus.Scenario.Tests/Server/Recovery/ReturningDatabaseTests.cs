using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Placement;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests the time in which a cluster has no database, and what a recovery makes of clocks.</summary>
[Needs(Tool.Postgres)]
public sealed class ReturningDatabaseTests(PostgresServer postgres) : IAsyncDisposable
{
    private const int Gateway = HostedCluster.Nodes;
    private const string CountTables = "SELECT count(*) FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema')";

    private HostedCluster _cluster = null!;
    private S3Users _users = null!;

    public async ValueTask DisposeAsync()
    {
        _users?.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Running_hosts_create_nothing_in_an_empty_database_and_serve_a_dump_only_when_all_of_it_is_loaded()
    {
        await StartAsync();
        string lost = await LoseDatabaseAsync();
        await AssertRefusesAsync();
        Assert.Equal(0L, await _cluster.QueryAsync(CountTables));

        foreach (string section in (string[])["pre-data", "data"])
        {
            await postgres.LoadAsync(_cluster.Database, await postgres.SaveDumpAsync(lost, "--section", section));
            await AssertRefusesAsync();
        }

        ClusterException refusal = await Assert.ThrowsAsync<ClusterException>(() => _cluster.RecoverAsync());
        Assert.Contains("A dump is being loaded", refusal.Message, StringComparison.Ordinal);
        await postgres.LoadAsync(_cluster.Database, await postgres.SaveDumpAsync(lost, "--section", "post-data"));
        await _users.VerifyAsync();
        await Until("the cluster takes large objects again", () => _users.TryPutAsync("later", S3Users.Large));
    }

    [Fact]
    public async Task Starting_hosts_create_nothing_in_an_empty_database_and_go_on_with_a_dump()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(5));
        await StartAsync();
        await _cluster.StopAllAsync();
        string lost = await LoseDatabaseAsync();

        Task starting = Task.WhenAll(Enumerable.Range(0, Gateway + 1).Select(host => _cluster.StartOrWaitAsync(host, limit.Token)));

        using RecoveryBoard board = new(_cluster.Database, TimeProvider.System);
        await Until("the hosts wait", () => board.IsLossSignaledAsync(limit.Token));
        Assert.Equal(0L, await _cluster.QueryAsync(CountTables));
        await postgres.LoadAsync(_cluster.Database, await postgres.SaveDumpAsync(lost));
        await starting;
        await _users.VerifyAsync();
    }

    [Fact]
    public async Task A_gateway_whose_names_are_damaged_still_answers_the_command()
    {
        await StartAsync();
        await _cluster.QueryAsync("INSERT INTO walrus_s3.state SELECT * FROM walrus_s3.state");

        ClusterException refusal = await Assert.ThrowsAsync<ClusterException>(() => _cluster.RecoverAsync());

        Assert.Contains("cannot check S3's names", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_an_outage_of_eight_days_the_hold_counts_from_the_recovery()
    {
        ShiftedClock lastWeek = new(TimeSpan.FromDays(-8));
        _cluster = new HostedCluster(await postgres.CreateDatabaseAsync($"old_{Guid.NewGuid():N}"), gateways: 1);
        Array.Fill(_cluster.Clocks, lastWeek);
        await _cluster.StartAllAsync();
        S3Probe root = new(_cluster.DataOf(Gateway)) { Clock = lastWeek };
        await root.SendAsync(HttpMethod.Put, "/photos");
        await root.SendAsync(HttpMethod.Put, "/photos/lost", new byte[S3Users.Large]);
        await LoseDatabaseAsync();
        Array.Fill(_cluster.Clocks, TimeProvider.System);

        RecoveredCatalog names = (await _cluster.RecoverAsync()).Names!;

        Assert.InRange(names.HeldUntil!.Value - DateTimeOffset.UtcNow, TimeSpan.FromDays(6.9), TimeSpan.FromDays(7));
    }

    [Fact]
    public async Task A_gateway_whose_clock_is_ahead_recovers_the_names()
    {
        await StartAsync();
        await _users.Management.TakeSnapshotAsync(CancellationToken.None);
        await LoseDatabaseAsync();
        _cluster.Clocks[Gateway] = new ShiftedClock(TimeSpan.FromMinutes(10));
        _cluster.ReplaceInGateways = WithoutReleases.Register;

        Assert.NotNull((await _cluster.RecoverAsync()).Names!.Snapshot);

        await _users.VerifyAsync();
    }

    [Fact]
    public async Task Without_a_standby_a_change_is_saved_within_a_minute()
    {
        await StartAsync();
        await _users.Management.TakeSnapshotAsync(CancellationToken.None);
        await _users.PutBothSizesAsync("later");

        TimeSpan took = await Until("the change is saved", async () => await _cluster.QueryAsync("SELECT 1 FROM walrus_s3.change") is null);

        Timing.Report("a change is in a snapshot", took, TimeSpan.FromMinutes(1));
        await LoseDatabaseAsync();
        await _cluster.RecoverAsync();
        await _users.VerifyAsync();
    }

    private async Task StartAsync()
    {
        _cluster = new HostedCluster(await postgres.CreateDatabaseAsync($"back_{Guid.NewGuid():N}"), gateways: 1);
        await _cluster.StartAllAsync();
        _users = new S3Users(_cluster.DataOf(Gateway));
        await _users.CreateBucketAsync();
        await _users.PutBothSizesAsync("first");
    }

    /// <summary>Gives the cluster an empty database, and returns the one that it had.</summary>
    private async Task<string> LoseDatabaseAsync()
    {
        string other = await postgres.CreateDatabaseAsync($"empty_{Guid.NewGuid():N}");
        await postgres.SwapDatabasesAsync(_cluster.Database, other);
        return other;
    }

    /// <summary>The first requests meet broken connections, and the later ones make S3 open the database again.</summary>
    private async Task AssertRefusesAsync()
    {
        for (int request = 0; request < 10; request++)
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, await _users.FindAsync("first-small"));
            Assert.False(await _users.TryPutAsync("refused", S3Users.Small));
        }
    }

    /// <summary>Orleans reads the machine's own clock. If that is ahead, it does not fetch the releases of the other silos.</summary>
    private sealed class WithoutReleases : ISiloMetadataCache
    {
        public static void Register(IServiceCollection services) => services.AddSingleton(
            static provider => new ClusterRelease(provider.GetRequiredService<ISiloStatusOracle>(), new WithoutReleases()));

        public SiloMetadata GetSiloMetadata(SiloAddress siloAddress) => SiloMetadata.Empty;
    }
}

using System.Text.Json;
using Npgsql;
using Walrus.Client.Json;
using Walrus.Storage.Postgres;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.StorageServers;

/// <summary>Tests what a server's status says while its database gets and loses a synchronous standby.</summary>
[Needs(Tool.Postgres)]
public sealed class StandbyStatusTests : IAsyncDisposable
{
    private readonly PostgresServer _postgres = new();
    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _dashboardPort = FreePorts.Take();
    private ServerProcessHandle? _server;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_status_says_what_the_database_survives_and_remembers_a_lost_standby()
    {
        await using PostgresStandbyServer standby = await CreateDatabaseAsync();
        await RestartAsync(standby);
        await new S3Probe(_data.Path).SendAsync(HttpMethod.Put, "/photos");
        await new S3Probe(_data.Path).SendAsync(HttpMethod.Put, "/photos/cat", [1]);
        await UntilStatusAsync(static found => found is { Standby: DatabaseBody.None, SnapshotSecondsAgo: not null, Standbys: null });
        const string Exposed = @"No synchronous standby protects the database\. .* since its last snapshot, .+ ago\.";
        Assert.Matches($"standby +{Exposed}", await RunStatusAsync(exitCode: 0));
        Assert.Matches(Exposed, await _server!.Gateway.GetStringAsync(new Uri($"http://127.0.0.1:{_dashboardPort}/status"), Cancel));

        await WaitForAsync(PostgresStandbyServer.Name);
        await UntilStatusAsync(static found => found is { Standby: DatabaseBody.Synchronous, Standbys: null });
        await ExecuteAsync("GRANT pg_monitor TO walrus");
        await UntilStatusAsync(static found => found.Standbys is [{ Name: PostgresStandbyServer.Name, IsSynchronous: true }]);

        await WaitForAsync("");
        await RestartAsync(standby);
        await UntilStatusAsync(static found => found is { Standby: DatabaseBody.Lost, Standbys: [{ IsSynchronous: false }] });
    }

    [Fact, Suite(Suite.Failovers)]
    public async Task A_lost_standby_degrades_the_server_after_a_minute_until_the_operator_explains_it()
    {
        await using PostgresStandbyServer standby = await CreateDatabaseAsync();
        await RestartAsync(standby);
        await WaitForAsync("*");
        await UntilStatusAsync(static found => found.Standby == DatabaseBody.Synchronous);
        await WaitForAsync("");
        await UntilStatusAsync(static found => found.Standby == DatabaseBody.Lost);
        await RunStatusAsync(exitCode: 0);

        await Until("the loss is reported", () => _server!.Output.Any(
            static line => line.Contains("Degraded (database_standby_lost)", StringComparison.Ordinal)));
        Assert.Contains("--postgres-standby none", await RunStatusAsync(exitCode: 3), StringComparison.Ordinal);

        foreach (string answer in new[] { DatabaseBody.External, DatabaseBody.None })
        {
            await RestartAsync(standby, "--postgres-standby", answer);
            await UntilStatusAsync(found => found.Standby == answer);
            await RunStatusAsync(exitCode: 0);
        }
    }

    [Fact]
    public async Task A_role_without_rights_sees_that_commits_wait_for_a_standby_that_is_not_there()
    {
        await ExecuteAsync("CREATE ROLE walrus LOGIN");
        await WaitForAsync("*");
        using PostgresPool pool = PostgresPool.Acquire($"{await _postgres.GetConnectionStringAsync()};Username=walrus");
        PostgresReplication waiting = new(WaitsForStandby: true, HasStandby: false, Standbys: null);
        await Until("the setting applies", async () =>
            await pool.QueryAsync(PostgresReplication.ReadAsync, Timeout.InfiniteTimeSpan, TimeProvider.System, Cancel) == waiting);
    }

    [Theory, InlineData("walrus"), InlineData("postgres")]
    public async Task One_standby_is_enough_only_if_commits_wait_for_one_and_name_it(string role)
    {
        await using PostgresStandbyServer standby = await CreateDatabaseAsync();
        using PostgresPool pool = PostgresPool.Acquire($"{await _postgres.GetConnectionStringAsync()};Username={role}");
        (string, bool)[] cases =
        [
            ("ANY 1 (*)", true), ("ANY 2 (*)", false), ("other, SECOND", true), ("other", false),
            ("FIRST 1 (\"a, b\", \"second\")", true), ("2 (second, b)", false),
        ];
        foreach ((string setting, bool expected) in cases)
        {
            await WaitForAsync(setting);
            await Until($"the standby is judged for {setting}", async () =>
                (await pool.QueryAsync(PostgresReplication.ReadAsync, Timeout.InfiniteTimeSpan, TimeProvider.System, Cancel)).HasStandby
                == expected);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
        await _postgres.DisposeAsync();
        _data.Dispose();
    }

    private async Task<PostgresStandbyServer> CreateDatabaseAsync()
    {
        await ExecuteAsync("CREATE ROLE walrus LOGIN");
        await ExecuteAsync("CREATE DATABASE walrus OWNER walrus");
        return await PostgresStandbyServer.StartAsync(_postgres);
    }

    private async Task<string> RunStatusAsync(int exitCode)
    {
        CommandRun status = await CommandRun.OfAsync("status", "--url", $"{_server!.Gateway.BaseAddress}");
        Assert.True(status.ExitCode == exitCode, status.Out + status.Error);
        return status.Out;
    }

    private async Task RestartAsync(PostgresStandbyServer standby, params string[] more)
    {
        if (_server is not null)
            await _server.DisposeAsync();
        int port = new NpgsqlConnectionStringBuilder(await _postgres.GetConnectionStringAsync()).Port;
        Dictionary<string, string> environment =
            new() { ["ConnectionStrings__walrusdb"] = $"Host=127.0.0.1:{standby.Port},127.0.0.1:{port};Username=walrus;Database=walrus" };
        string[] options = ["--journal", "postgres", "--nodes", "4", "--dashboard-port", $"{_dashboardPort}", .. more];
        _server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(_ports, _data.Path, options), environment, _ports.Gateway);
    }

    private async Task UntilStatusAsync(Func<DatabaseBody, bool> holds)
    {
        NetworkStatusBody? status = null;
        await Until("the status describes the database", found: () => $"{status?.DescribeStandby()}", holds: async () =>
        {
            string json = await _server!.Gateway.GetStringAsync(new Uri("/v1/network/status", UriKind.Relative), Cancel);
            status = ApiJson.Read<NetworkStatusBody>(JsonElement.Parse(json));
            return status.Databases is [{ Name: "walrusdb", HasLedger: true, HasNames: true } database] && holds(database);
        });
    }

    private async Task WaitForAsync(string standby)
    {
        await ExecuteAsync($"ALTER SYSTEM SET synchronous_standby_names = '{standby}'");
        await ExecuteAsync("SELECT pg_reload_conf()");
    }

    private async Task ExecuteAsync(string sql)
    {
        await using NpgsqlConnection connection = new($"{await _postgres.GetConnectionStringAsync()};Pooling=false");
        await connection.OpenAsync(Cancel);
        await using NpgsqlCommand command = PostgresSchema.Command(connection, sql);
        await command.ExecuteNonQueryAsync(Cancel);
    }
}

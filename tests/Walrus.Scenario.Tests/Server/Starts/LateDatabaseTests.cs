using System.Security.Cryptography;
using Npgsql;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Starts;

/// <summary>Tests that a server waits for a database that starts later, as after a power failure or in a new Kubernetes release.</summary>
[LinuxOnly]
public sealed class LateDatabaseTests(PostgresServer postgres) : IDisposable
{
    private readonly TemporaryFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_server_waits_for_a_database_that_refuses_connections_until_it_is_stopped()
    {
        int port = FreePorts.Take();
        await using ServerProcessHandle server = Begin($"Host=127.0.0.1;Port={port};Username=u;Password=swordfish;Database=d");
        await UntilItSaysAsync(server, "Waiting");

        Assert.Equal(0, await server.TerminateAsync());
        Assert.Equal($"Waiting for PostgreSQL at 127.0.0.1:{port}: Connection refused.", Assert.Single(server.Output));
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_server_starts_after_its_database_was_silent_then_reset_and_then_did_not_exist()
    {
        NpgsqlConnectionStringBuilder database = new(await postgres.GetConnectionStringAsync()) { Database = "late_start" };
        await using TestLink link = new(database.Port) { State = LinkState.Silent };
        database.Port = link.Port;
        await using ServerProcessHandle server = Begin(database.ConnectionString);

        await UntilItSaysAsync(server, "It does not respond.");
        link.State = LinkState.Resetting;
        await UntilItSaysAsync(server, "reset");
        link.State = LinkState.Open;
        await UntilItSaysAsync(server, "database \"late_start\" does not exist");
        await postgres.CreateDatabaseAsync("late_start");

        await UntilItSaysAsync(server, "ready");
        Assert.Equal(0, await server.TerminateAsync());
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_server_starts_again_if_its_database_goes_away_during_the_start()
    {
        NpgsqlConnectionStringBuilder database = new(await postgres.CreateDatabaseAsync("interrupted_start"));
        await using TestLink link = new(database.Port);
        database.Port = link.Port;
        await using ServerProcessHandle server = Begin(database.ConnectionString, nodes: 2);
        await UntilItSaysAsync(server, "1 of 2 have started");

        link.State = LinkState.Resetting;
        await UntilItSaysAsync(server, "The server starts again when the database answers.");
        await UntilItSaysAsync(server, "Waiting for PostgreSQL");
        link.State = LinkState.Open;

        await Until("the start is repeated", () => server.Output.Count(static line => line.Contains("1 of 2 have started")) == 2);
        Assert.Equal(0, await server.TerminateAsync());
    }

    [Fact]
    [Needs(Tool.Postgres, Tool.PgBouncer)]
    public async Task A_server_waits_for_a_database_that_is_down_behind_a_pooler()
    {
        NpgsqlConnectionStringBuilder database = new(await postgres.CreateDatabaseAsync("pooled_start"));
        await using TestLink link = new(database.Port) { State = LinkState.Resetting };
        database.Port = link.Port;
        await using PgBouncerServer pooler =
            await PgBouncerServer.StartAsync(database.ConnectionString, "session", "server_login_retry = 1\nclient_login_timeout = 2");
        await using ServerProcessHandle server = Begin(pooler.ConnectionString);

        await UntilItSaysAsync(server, PostgresErrorCodes.ProtocolViolation);
        link.State = LinkState.Open;

        await UntilItSaysAsync(server, "ready");
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_database_that_rejects_the_user_ends_the_server()
    {
        NpgsqlConnectionStringBuilder database = new(await postgres.GetConnectionStringAsync()) { Username = "stranger" };
        await using ServerProcessHandle server = Begin(database.ConnectionString);

        Assert.Equal(1, await server.WaitForExitAsync());
        Assert.Contains("role \"stranger\" does not exist", Assert.Single(server.Output), StringComparison.Ordinal);
    }

    private static async Task UntilItSaysAsync(ServerProcessHandle server, string text)
    {
        string Output() => string.Join('\n', server.Output);
        await Until($"the server says '{text}'", () => server.HasExited || Output().Contains(text, StringComparison.Ordinal), Output);
        Assert.False(server.HasExited, $"The server has exited. {Output()}");
    }

    private ServerProcessHandle Begin(string database, int nodes = 1) => ServerProcessHandle.Begin(
        ServerProcessHandle.Arguments(ServerPorts.Find(), _data.Path, "--nodes", $"{nodes}", "--shards", "4", "--bind", "127.0.0.1"),
        new Dictionary<string, string>
        {
            ["ConnectionStrings__walrusdb"] = database,
            ["Walrus__ClusterSecret"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            ["Orleans__Endpoints__SiloPort"] = $"{FreePorts.Take()}",
        });
}

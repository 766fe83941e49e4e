using Npgsql;
using Walrus.Support.Servers;

namespace Walrus.Server.Tests;

/// <summary>Tests startup with database timeouts, which a process with little CPU can get even from a healthy database.</summary>
[Needs(Tool.Postgres)]
public sealed class SlowDatabaseTests(PostgresServer postgres)
{
    [Fact]
    public async Task Startup_is_retried_if_the_first_query_times_out()
    {
        NpgsqlConnectionStringBuilder database = new(await postgres.CreateDatabaseAsync("slow_start"));
        await using TestLink link = new(database.Port) { State = LinkState.Silent };

        // This makes Npgsql's own timeout longer than the journal's.
        (database.Port, database.Timeout) = (link.Port, 60);
        using TemporaryFolder data = new();
        await using ServerProcessHandle server = ServerProcessHandle.Begin(
            ServerProcessHandle.Arguments(ServerPorts.Find(), data.Path, "--nodes", "1", "--shards", "4", "--journal", "postgres"),
            new Dictionary<string, string> { ["ConnectionStrings__walrusdb"] = database.ConnectionString });

        await Until("the query has timed out", () => server.Errors.Count > 0);
        link.State = LinkState.Open;

        Assert.EndsWith("did not respond within 10 s. Starting again (2 of 6).", server.Errors.First(), StringComparison.Ordinal);
        await Until("the server is ready", () => server.Output.Contains("ready"), () => string.Join('\n', server.Output));
        Assert.Equal(0, await server.TerminateAsync());
    }
}

using Npgsql;
using StackExchange.Redis;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Starts;

/// <summary>Tests that a server that cannot continue prints the reason, and exits with a code that informs its supervisor.</summary>
public sealed class GiveUpTests(PostgresServer postgres)
{
    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_damaged_ledger_makes_the_server_exit_with_code_1()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        string database = await postgres.CreateDatabaseAsync($"damaged{Guid.NewGuid():N}");
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(ports, data.Path, "--nodes", "4", "--shards", "10", "--journal", "postgres"),
            new Dictionary<string, string> { ["ConnectionStrings__walrusdb"] = database }, ports.Gateway);
        await AppendDamagedRecordAsync(database);
        using ByteArrayContent blob = new([1, 2, 3]);
        Task<HttpResponseMessage> store = server.Gateway.PutAsync("/v1/blobs", blob);
        Assert.Equal(1, await server.WaitForExitAsync());
        string cause = Assert.Single(server.Errors);
        Assert.StartsWith("The ledger journal is damaged:", cause, StringComparison.Ordinal);
        Assert.DoesNotContain(server.Output, static line => line.StartsWith("   at ", StringComparison.Ordinal));
        await Record.ExceptionAsync(() => store);
    }

    [Fact]
    [Suite(Suite.Crashes)]
    [Needs(Tool.Redis)]
    public async Task A_lost_membership_table_makes_the_server_exit_with_code_1()
    {
        const string Table = "walrus/members/walrus";
        using TemporaryFolder data = new();
        await using RedisServer redis = new();
        string connection = await redis.GetConnectionStringAsync();
        ServerPorts ports = ServerPorts.Find();
        await using (HostedServer founder = await HostedServer.StartAsync(ports, data.Path, "--nodes", "1", "--shards", "4"))
            await founder.StopAsync();
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(ports, data.Path, "--ledger-folder", Path.Combine(data.Path, "ledger")),
            new Dictionary<string, string>
            {
                ["Orleans__Clustering__ProviderType"] = "Redis",
                ["Orleans__Clustering__ConnectionName"] = "redis",
                ["ConnectionStrings__redis"] = connection,
            });
        await using ConnectionMultiplexer client = await ConnectionMultiplexer.ConnectAsync(connection);
        Assert.True(await client.GetDatabase().KeyDeleteAsync(Table));
        // The next process that starts creates an empty table.
        await client.GetDatabase().HashSetAsync(Table, "Version", 0);
        Assert.Equal(1, await server.WaitForExitAsync());
        Assert.Contains("the membership table was lost", Assert.Single(server.Errors), StringComparison.Ordinal);
    }

    private static async Task AppendDamagedRecordAsync(string database)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(database);
        await using NpgsqlCommand find =
            source.CreateCommand("SELECT format('%I.record', schemaname) FROM pg_tables WHERE tablename = 'record'");
        string table = (string)(await find.ExecuteScalarAsync())!;
#pragma warning disable CA2100 // The table name comes from the database.
        // Take the lock, so that the server cannot append at the same position.
        await using NpgsqlCommand append = source.CreateCommand(
            $"BEGIN; LOCK {table}; INSERT INTO {table} SELECT max(position) + 1, 0, '\\x00' FROM {table}; COMMIT");
#pragma warning restore CA2100
        await append.ExecuteNonQueryAsync();
    }
}

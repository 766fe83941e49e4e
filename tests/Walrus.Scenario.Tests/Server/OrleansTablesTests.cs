using Npgsql;
using Walrus.Hosting.Silos;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server;

/// <summary>
/// Tests which PostgreSQL schema holds Orleans' tables. Since PostgreSQL 15, only the database owner may write to <c>public</c>.
/// </summary>
[Needs(Tool.Postgres)]
public sealed class OrleansTablesTests(PostgresServer postgres)
{
    [Fact]
    public async Task A_role_that_cannot_write_to_public_gets_the_tables_in_its_own_schema()
    {
        string name = $"own{Guid.NewGuid():N}";
        string database = await postgres.CreateDatabaseAsync(name);
        await ReadAsync(
            database,
            $"CREATE ROLE \"{name}\" LOGIN; GRANT CREATE ON DATABASE \"{name}\" TO \"{name}\"; REVOKE CREATE ON SCHEMA public FROM public");
        string role = new NpgsqlConnectionStringBuilder(database) { Username = name }.ConnectionString;
        for (int start = 0; start < 2; start++)
            OrleansPostgresSchema.Apply(role);
        Assert.Equal(
            name, await ReadAsync(database, "SELECT string_agg(schemaname, ',') FROM pg_tables WHERE tablename = 'orleans_schema'"));
        // Orleans queries the tables without a schema name.
        Assert.NotEqual(0L, await ReadAsync(role, "SELECT count(*) FROM OrleansQuery"));
    }

    [Fact]
    public async Task Existing_tables_in_the_public_schema_are_not_moved()
    {
        string name = $"old{Guid.NewGuid():N}";
        string database = await postgres.CreateDatabaseAsync(name);
        OrleansPostgresSchema.Apply(database);
        await ReadAsync(database, $"""
            CREATE ROLE "{name}" LOGIN;
            GRANT CREATE ON DATABASE "{name}" TO "{name}";
            REVOKE CREATE ON SCHEMA public FROM public;
            GRANT ALL ON ALL TABLES IN SCHEMA public TO "{name}"
            """);
        OrleansPostgresSchema.Apply(new NpgsqlConnectionStringBuilder(database) { Username = name }.ConnectionString);
        Assert.Equal(
            "public", await ReadAsync(database, "SELECT string_agg(schemaname, ',') FROM pg_tables WHERE tablename = 'orleans_schema'"));
    }

    [Fact]
    public async Task A_single_server_uses_one_connection_pool_for_Orleans_and_the_journal()
    {
        using TemporaryFolder data = new();
        string database = await postgres.CreateDatabaseAsync($"single{Guid.NewGuid():N}");
        Dictionary<string, string> settings = new()
        {
            ["ConnectionStrings__walrusdb"] = database,
            ["Orleans__GrainStorage__Default__ProviderType"] = "AdoNet",
            ["Orleans__GrainStorage__Default__Invariant"] = "Npgsql",
            ["Orleans__GrainStorage__Default__ConnectionName"] = "walrusdb",
        };

        string[] options = ["--nodes", "4", "--shards", "10", "--roles", "node,gateway", "--journal", "postgres"];
        await using HostedServer server =
            await HostedServer.StartAsync(ServerProcessHandle.Arguments(ServerPorts.Find(), data.Path, options), settings);
        Assert.Equal(true, await ReadAsync(database, """
            SELECT bool_and(application_name LIKE 'walrus max=10 %') FROM pg_stat_activity
            WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()
            """));
    }

    private static async Task<object?> ReadAsync(string connection, string sql)
    {
        await using var source = NpgsqlDataSource.Create(connection);
#pragma warning disable CA2100 // The SQL comes from the test itself.
        await using NpgsqlCommand command = source.CreateCommand(sql);
#pragma warning restore CA2100
        return await command.ExecuteScalarAsync();
    }
}

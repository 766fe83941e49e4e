using Npgsql;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Mistakes;

/// <summary>A ledger in a PostgreSQL database. Backups are copies of that database.</summary>
internal sealed class PostgresLedgerPlace(PostgresServer server, string connection) : LedgerPlace
{
    private readonly string _name = new NpgsqlConnectionStringBuilder(connection).Database!;

    public override string[] Options => ["--journal", "postgres"];

    public override IReadOnlyDictionary<string, string> Environment
    {
        get;
    } = new Dictionary<string, string> { ["ConnectionStrings__walrusdb"] = connection };

    public static async Task<PostgresLedgerPlace> CreateAsync(PostgresServer server) =>
        new(server, await server.CreateDatabaseAsync($"ledger{Guid.NewGuid():N}"));

    public override Task SaveAsync(string name) => RunAsync($"CREATE DATABASE \"{Backup(name)}\" TEMPLATE \"{_name}\"");

    public override Task RestoreAsync(string name) => ReplaceAsync($"TEMPLATE \"{Backup(name)}\"");

    public override Task RemoveAsync() => ReplaceAsync("");

    public override async Task EmptyAsync()
    {
        await using var source = NpgsqlDataSource.Create(connection);
        await using NpgsqlCommand truncate = source.CreateCommand("""
            DO $$ DECLARE t text; BEGIN
              FOR t IN SELECT format('%I.%I', schemaname, tablename) FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema')
              LOOP EXECUTE 'TRUNCATE ' || t; END LOOP;
            END $$
            """);
        await truncate.ExecuteNonQueryAsync();
    }

    private string Backup(string name) => $"{_name}-{name}";

    private async Task ReplaceAsync(string source)
    {
        await RunAsync($"DROP DATABASE \"{_name}\" WITH (FORCE)");
        await RunAsync($"CREATE DATABASE \"{_name}\" {source}");
    }

    private async Task RunAsync(string command)
    {
        await using var source = NpgsqlDataSource.Create(await server.GetConnectionStringAsync());
#pragma warning disable CA2100 // Every name is the test's own.
        await using NpgsqlCommand run = source.CreateCommand(command);
#pragma warning restore CA2100
        await run.ExecuteNonQueryAsync();
    }
}

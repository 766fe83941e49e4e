using Npgsql;
using Walrus.Support.Servers;

namespace Walrus.Support.Hosts;

/// <summary>
/// A stock PostgreSQL on a host: the default limits and timeouts, and the database <c>walrus</c>, owned by an ordinary role of that name.
/// </summary>
public sealed class HostDatabase
{
    public const int Port = 5432;
    public const string Password = "not-a-secret";

    private HostDatabase(HostService service) => Service = service;

    public HostService Service { get; }

    public TestHost Host => Service.Host;

    /// <summary>For programs on the hosts. The test's own process cannot reach this address.</summary>
    public string ConnectionString => $"Host={Host.Address};Port={Port};Username=walrus;Password={Password};Database=walrus";

    /// <summary>For the test: a superuser on a Unix socket, which works during every cut and when the server is full.</summary>
    public string AdminConnectionString => $"Host={Host.Folder};Port={Port};Username=postgres;Database=walrus;Pooling=false";

    /// <summary>Starts the server. <paramref name="settings"/> are further lines of its configuration file.</summary>
    public static async Task<HostDatabase> StartAsync(TestHost host, string settings = "")
    {
        string[] asOwner = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"];
        await host.RunAsync($"""
            chown postgres .
            {string.Join(' ', asOwner)} {PostgresServer.FindProgram("initdb")} -D data -A trust -U postgres -E UTF8 --no-sync
            echo 'host all all samenet scram-sha-256' >>data/pg_hba.conf
            echo '{settings}' >>data/postgresql.conf
            """);
        HostService service = host.Start(
            [.. asOwner, PostgresServer.FindProgram("postgres"), "-D", "data", "-h", "0.0.0.0", "-p", $"{Port}", "-k", host.Folder]);
        await service.WaitForLineAsync(static line => line.Contains("ready to accept connections", StringComparison.Ordinal));
        await host.RunAsync($"""
            {PostgresServer.FindProgram("psql")} -h {host.Folder} -p {Port} -U postgres -v ON_ERROR_STOP=1 \
                -c "CREATE ROLE walrus LOGIN PASSWORD '{Password}'" -c 'CREATE DATABASE walrus OWNER walrus'
            """);
        return new HostDatabase(service);
    }

    /// <summary>Runs a query as the superuser, and returns its first column.</summary>
    public async Task<List<T>> QueryAsync<T>(string sql)
    {
        await using NpgsqlConnection connection = new(AdminConnectionString);
        await connection.OpenAsync();
#pragma warning disable CA2100 // The test writes it.
        await using NpgsqlCommand query = new(sql, connection);
#pragma warning restore CA2100
        await using NpgsqlDataReader rows = await query.ExecuteReaderAsync();
        List<T> values = [];
        while (await rows.ReadAsync())
            values.Add(rows.GetFieldValue<T>(0));
        return values;
    }

    /// <summary>Counts the sessions that a host has, alive or not.</summary>
    public async Task<long> CountSessionsAsync(TestHost client) =>
        (await QueryAsync<long>($"SELECT count(*) FROM pg_stat_activity WHERE client_addr = '{client.Address}'")).Single();
}

using Npgsql;
using Walrus.Support.Servers;

namespace Walrus.Support.Hosts;

/// <summary>
/// A PostgreSQL server on a test host, with the default limits and timeouts. Its database <c>walrus</c> is owned by an unprivileged role of
/// the same name.
/// </summary>
public sealed class HostDatabase
{
    public const int Port = 5432;
    public const string Password = "not-a-secret";

    private HostDatabase(HostService service) => Service = service;

    public HostService Service { get; }

    public TestHost Host => Service.Host;

    /// <summary>The connection string for programs on the hosts. The test process cannot reach this address.</summary>
    public string ConnectionString => $"Host={Host.Address};Port={Port};Username=walrus;Password={Password};Database=walrus";

    /// <summary>
    /// The connection string for the test process. It connects as a superuser over a Unix socket, so it works during network partitions and
    /// when the server has reached its connection limit.
    /// </summary>
    public string AdminConnectionString => $"Host={Host.Folder};Port={Port};Username=postgres;Database=walrus;Pooling=false";

    /// <summary>Starts the server, with <paramref name="settings"/> appended to its configuration file.</summary>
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
#pragma warning disable CA2100 // The SQL comes from the test.
        await using NpgsqlCommand query = new(sql, connection);
#pragma warning restore CA2100
        await using NpgsqlDataReader rows = await query.ExecuteReaderAsync();
        List<T> values = [];
        while (await rows.ReadAsync())
            values.Add(rows.GetFieldValue<T>(0));
        return values;
    }

    /// <summary>Counts the database sessions of a host, including those whose connection is dead.</summary>
    public async Task<long> CountSessionsAsync(TestHost client) =>
        (await QueryAsync<long>($"SELECT count(*) FROM pg_stat_activity WHERE client_addr = '{client.Address}'")).Single();
}

using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Orleans.Configuration;
using Walrus.Client.Health;
using Walrus.Hosting.Options;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Storage.Postgres;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Makes Orleans' providers use the process's PostgreSQL pool, and reports if clients could exhaust the server's connections.
/// </summary>
internal sealed class PostgresConnections(ServerOptions options) : IDisposable
{
    private readonly Dictionary<string, PostgresPool> _pools = [];

    public static void AddTo(IServiceCollection services, ServerOptions options)
    {
        services.AddSingleton(_ => new PostgresConnections(options));
        services.AddOptions<AdoNetClusteringSiloOptions>().PostConfigure<PostgresConnections>(static (table, pools) =>
            (table.ConnectionString, table.DataSource) = pools.Share(table.Invariant, table.ConnectionString, table.DataSource));
        services.AddOptions<AdoNetGrainStorageOptions>("Default").PostConfigure<PostgresConnections>(static (table, pools) =>
            (table.ConnectionString, table.DataSource) = pools.Share(table.Invariant, table.ConnectionString, table.DataSource));
        services.AddJob<ConnectionBudget>();
    }

    /// <summary>Lists the connection pools of the journal and of Orleans.</summary>
    public PostgresPool[] List()
    {
        if (options is { Journal: StorageKind.Postgres, Ledger: null, PostgresConnection: { } journal })
            Acquire(journal);
        lock (_pools)
            return [.. _pools.Values];
    }

    public void Dispose()
    {
        foreach (PostgresPool pool in _pools.Values)
            pool.Dispose();
    }

    /// <summary>
    /// Replaces a PostgreSQL connection string with the shared data source, because a provider accepts only one of the two.
    /// </summary>
    private (string?, DbDataSource?) Share(string? invariant, string? connectionString, DbDataSource? source) =>
        invariant == "Npgsql" && !string.IsNullOrEmpty(connectionString)
            ? (null, Acquire(connectionString).Source)
            : (connectionString, source);

    private PostgresPool Acquire(string connectionString)
    {
        // Use prepared statements only if S3 shares this database. Orleans gains little from them, and some connection poolers do not
        // support them.
        bool prepares = connectionString == (options.S3Connection ?? options.PostgresConnection) && options.Roles.HasFlag(ServerRoles.S3);
        lock (_pools)
        {
            if (!_pools.TryGetValue(connectionString, out PostgresPool? pool))
                _pools.Add(connectionString, pool = PostgresPool.Acquire(connectionString, prepares));
            return pool;
        }
    }
}

/// <summary>Checks at startup, and then every 30 seconds, that PostgreSQL allows enough connections for all processes.</summary>
internal sealed class ConnectionBudget(PostgresConnections connections, HealthRegistry health) : IJob
{
    public JobOptions Options { get; } = new("database_connections") { NeedsLedger = false, StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(30);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        PostgresPool[] pools = connections.List();
        try
        {
            string?[] shortages = await Task.WhenAll(pools.Select(static pool => pool.FindShortageAsync())).WaitAsync(cancellationToken);
            health.Report(Problems.DatabaseConnections, shortages.FirstOrDefault(static shortage => shortage is not null));
        }
        catch (NpgsqlException)
        {
            // The ledger and membership checks report outages. The last result is kept until the outage ends.
        }

        return pools is [] ? StepResult.Finished : StepResult.Done;
    }
}

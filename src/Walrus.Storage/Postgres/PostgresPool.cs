using System.Data;
using Npgsql;
using Walrus.Storage.Postgres.Failover;

namespace Walrus.Storage.Postgres;

/// <summary>
/// A reference-counted handle to this process's connection pool for one database. The journal, Orleans and S3 all use the same pool, so
/// <c>Maximum Pool Size</c> limits the whole process. It follows the primary.
/// </summary>
internal sealed class PostgresPool : IDisposable
{
    /// <summary>The journal keeps two sessions outside the pool: one listens for blocks, and one writes them.</summary>
    private const int JournalSessions = 2;

    private const int MinPooled = 2;

    // The connection string can override these defaults.
    private const string Defaults = "Maximum Pool Size=10;Timeout=10;Command Timeout=20";

    // Each Walrus process declares its limit in its application name. Other clients are counted by their current sessions.
    private const string Demand = """
        SELECT coalesce(sum(greatest(sessions, substring(name FROM '^walrus max=(\d{1,6}) ')::int - 1)), 0)::int AS demand,
            count(*) FILTER (WHERE name LIKE 'walrus max=%')::int AS processes,
            current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
                - coalesce(current_setting('reserved_connections', true)::int, 0) AS allowed
        FROM (SELECT application_name, count(*) FROM pg_stat_activity WHERE datid <> 0 AND usesysid <> 0 GROUP BY 1)
            AS client (name, sessions)
        """;

    private static readonly Dictionary<string, Shared> Pools = [];

    private readonly Shared _shared;
    private bool _isDisposed;

    private PostgresPool(Shared shared) => _shared = shared;

    /// <summary>Opens pooled connections. Do not dispose it.</summary>
    public PostgresSource Source => _shared.Source;

    /// <summary>The maximum number of connections that this process opens.</summary>
    public int Limit => _shared.Settings.MaxPoolSize;

    /// <summary>Hosts and ports, for messages.</summary>
    public string Server => PostgresHosts.Describe(_shared.Settings);

    /// <summary>A sentence that says why new sessions are refused although earlier ones were not, or null if they are accepted.</summary>
    public string? Refusal => _shared.Watch.Refusal is { } refusal
        ? $"PostgreSQL at {Server} refuses new sessions of this process ({refusal.MessageText}), so requests fail when the open ones end."
        : null;

    /// <summary>
    /// Returns a handle to the pool for this connection string, without connecting. The pool closes with its last handle.
    /// </summary>
    /// <param name="connectionString">The database.</param>
    /// <param name="prepares">Whether a new pool prepares frequent statements, which a pooler in transaction mode may not support.</param>
    /// <exception cref="ArgumentException">The connection string is invalid.</exception>
    public static PostgresPool Acquire(string connectionString, bool prepares = true)
    {
        lock (Pools)
        {
            if (!Pools.TryGetValue(connectionString, out Shared? shared))
                Pools.Add(connectionString, shared = new Shared(connectionString, ReadSettings(connectionString, prepares)));
            shared.Shares++;
            return new PostgresPool(shared);
        }
    }

    /// <summary>Creates a source of sessions that never return to the pool, for a lock or a subscription.</summary>
    public PostgresSource CreateSessions(Action<NpgsqlConnectionStringBuilder>? configure = null)
    {
        NpgsqlConnectionStringBuilder settings = new(_shared.Settings.ConnectionString) { Pooling = false, MaxAutoPrepare = 0 };
        configure?.Invoke(settings);
        return new PostgresSource(settings, _shared.Watch);
    }

    /// <summary>
    /// Runs a query, and stops waiting for it on timeout or cancellation. The query itself is not cancelled, because Npgsql does that over
    /// a new connection, which blocks the cancelling thread if the server is unresponsive.
    /// </summary>
    /// <exception cref="NpgsqlException">The query failed, or reached the limit.</exception>
    public async Task<T> QueryAsync<T>(
        Func<NpgsqlConnection, Task<T>> query, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            return await RunAsync().WaitAsync(limit, time, cancellationToken);
        }
        catch (TimeoutException exception)
        {
            throw new NpgsqlException($"the database did not respond within {limit.TotalSeconds:0} s", exception);
        }

        async Task<T> RunAsync()
        {
            await using NpgsqlConnection connection = await Source.OpenConnectionAsync(cancellationToken);
            return await query(connection);
        }
    }

    /// <summary>Returns a warning if all clients together could exceed the server's connection limit, or null if they cannot.</summary>
    /// <exception cref="NpgsqlException">The query fails.</exception>
    public async Task<string?> FindShortageAsync()
    {
        await using NpgsqlConnection connection = await Source.OpenConnectionAsync();
        await using NpgsqlCommand ask = new(Demand, connection);
        await using NpgsqlDataReader row = await ask.ExecuteReaderAsync();
        await row.ReadAsync();
        // Add the journal's sessions only once, because only one process writes and only one at a time tries to take over.
        int needed = row.GetInt32("demand") + JournalSessions;
        int processes = row.GetInt32("processes");
        int allowed = row.GetInt32("allowed");
        return needed <= allowed
            ? null
            : $"PostgreSQL at {Server} allows {allowed} connections, but its {processes} Walrus processes and other clients may need "
                + $"{needed}. {Remedy}";
    }

    /// <summary>Returns the exception's message, and adds a remedy if the server has reached its connection limit.</summary>
    public string Explain(Exception failure) => failure is PostgresException { SqlState: PostgresErrorCodes.TooManyConnections } full
        ? $"PostgreSQL at {Server} has no connection left ({full.MessageText}), and this process needs up to {Limit}. {Remedy}"
        : $"{failure.Message.TrimEnd('.')}.";

    public void Dispose()
    {
        lock (Pools)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            if (--_shared.Shares > 0)
                return;
            Pools.Remove(_shared.Key);
        }

        Source.Dispose();
        _shared.Watch.Dispose();
    }

    private static string Remedy => "Raise max_connections, or lower Maximum Pool Size in the connection strings.";

    private static NpgsqlConnectionStringBuilder ReadSettings(string connectionString, bool prepares)
    {
        NpgsqlConnectionStringBuilder settings = new($"{Defaults};Max Auto Prepare={(prepares ? 100 : 0)};{connectionString}");
        if (PostgresHosts.Split(settings) is [])
            throw new ArgumentException("The connection string names no host.", nameof(connectionString));
        // A reset would undo the settings of a session that returns to the pool.
        settings.NoResetOnClose = true;
        settings.MaxPoolSize = Math.Max(settings.MaxPoolSize, CountReserved(settings) + MinPooled);
        settings.MinPoolSize = Math.Min(settings.MinPoolSize, settings.MaxPoolSize - CountReserved(settings));
        // Npgsql fails to connect if these are set for a Unix socket.
        if (!PostgresHosts.Split(settings).Any(PostgresHosts.IsUnixSocket) && settings.TcpKeepAliveTime == 0)
            (settings.TcpKeepAliveTime, settings.TcpKeepAliveInterval) = (6, 1);
        settings.ApplicationName ??= $"walrus max={settings.MaxPoolSize} pid={Environment.ProcessId} {Environment.MachineName}";
        return settings;
    }

    /// <summary>Counts the sessions outside the pool. With several hosts, the one that watches the primary stays open.</summary>
    private static int CountReserved(NpgsqlConnectionStringBuilder settings) =>
        JournalSessions + (PostgresHosts.Split(settings).Length > 1 ? 1 : 0);

    private sealed class Shared
    {
        public Shared(string key, NpgsqlConnectionStringBuilder settings)
        {
            (Key, Settings) = (key, settings);
            Watch = new PrimaryWatch(settings, TimeProvider.System);
            int size = settings.MaxPoolSize - CountReserved(settings);
            Source = new PostgresSource(new NpgsqlConnectionStringBuilder(settings.ConnectionString) { MaxPoolSize = size }, Watch);
        }

        public string Key { get; }

        public NpgsqlConnectionStringBuilder Settings { get; }

        public PrimaryWatch Watch { get; }

        public PostgresSource Source { get; }

        public int Shares { get; set; }
    }
}

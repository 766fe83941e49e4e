using System.Globalization;
using Npgsql;
using Walrus.Storage.Postgres;

namespace Walrus.Hosting.Silos;

/// <summary>
/// The tables and queries that the ADO.NET providers of Orleans need to keep membership and grain state in a PostgreSQL
/// database, in a schema of their own.
/// </summary>
internal static class OrleansPostgresSchema
{
    /// <summary>Version of the tables, kept in <c>orleans_schema</c>.</summary>
    public const int Version = 1;

    /// <summary>The key of the advisory lock that serializes schema checks and changes across processes: "WLRSACTR".</summary>
    private const long LockKey = 0x574C_5253_4143_5452;

    /// <summary>
    /// Creates a schema named after the role if the role cannot write to <c>public</c>. That schema comes first in the default search path,
    /// and existing tables are not moved. The timeout keeps a frozen process from blocking the others for long.
    /// </summary>
    private const string MakeRoom = """
        SET LOCAL idle_in_transaction_session_timeout = '15s';
        DO $$ BEGIN
            IF NOT EXISTS (SELECT FROM pg_class WHERE relname = 'orleans_schema' AND pg_table_is_visible(oid)) THEN
                IF has_schema_privilege(current_schema(), 'CREATE') IS NOT TRUE THEN
                    CREATE SCHEMA IF NOT EXISTS AUTHORIZATION CURRENT_USER;
                END IF;
                CREATE TABLE orleans_schema (version integer NOT NULL);
            END IF;
        END $$
        """;

    private const string FindVersion = "SELECT coalesce(max(version), 0) FROM orleans_schema";

    private static readonly OrleansScripts Scripts = new("Postgres");

    /// <summary>
    /// Creates the tables or upgrades them to <see cref="Version"/>, and installs this release's queries. It is safe to call at every
    /// start, and from several processes at once.
    /// </summary>
    /// <param name="connectionString">An Npgsql connection string.</param>
    /// <exception cref="GrainStateFormatException">The tables are of a newer version.</exception>
    /// <exception cref="NpgsqlException">The database cannot be reached, or rejects a command.</exception>
    public static void Apply(string connectionString)
    {
        ArgumentException.ThrowIfNullOrEmpty(connectionString);
        using PostgresPool pool = PostgresPool.Acquire(connectionString, prepares: false);
        using NpgsqlConnection connection = pool.Source.OpenConnection();
        using NpgsqlTransaction transaction = connection.BeginTransaction();
        Execute(connection, string.Create(CultureInfo.InvariantCulture, $"SELECT pg_advisory_xact_lock({LockKey})"));
        Execute(connection, MakeRoom);
        int found = ReadVersion(connection);
        if (found > Version)
            throw new GrainStateFormatException(
                $"Database '{connection.Database}' holds grain state of version {found}; this program knows versions up to {Version}.");
        for (int version = found + 1; version <= Version; version++)
        {
            Execute(connection, Scripts.Schema(version));
            Execute(connection, string.Create(CultureInfo.InvariantCulture, $"INSERT INTO orleans_schema (version) VALUES ({version})"));
        }

        ReplaceQueries(connection);
        transaction.Commit();
    }

    private static int ReadVersion(NpgsqlConnection connection)
    {
        using NpgsqlCommand command = new(FindVersion, connection);
        return (int)command.ExecuteScalar()!;
    }

    /// <summary>Updates only the queries that have changed, because other processes are reading the table.</summary>
    private static void ReplaceQueries(NpgsqlConnection connection)
    {
        foreach ((string key, string text) in Scripts.Queries())
        {
            using NpgsqlCommand replace = new(
                """
                INSERT INTO OrleansQuery (QueryKey, QueryText) VALUES ($1, $2)
                ON CONFLICT (QueryKey) DO UPDATE SET QueryText = excluded.QueryText WHERE OrleansQuery.QueryText <> excluded.QueryText
                """, connection);
            replace.Parameters.Add(new NpgsqlParameter { Value = key });
            replace.Parameters.Add(new NpgsqlParameter { Value = text });
            replace.ExecuteNonQuery();
        }
    }

    private static void Execute(NpgsqlConnection connection, string sql)
    {
        using NpgsqlCommand command = new(sql, connection);
        command.ExecuteNonQuery();
    }
}

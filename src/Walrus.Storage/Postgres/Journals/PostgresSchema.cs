using Npgsql;

namespace Walrus.Storage.Postgres.Journals;

/// <summary>The tables of a journal and the SQL statements that use them.</summary>
internal sealed class PostgresSchema
{
    /// <summary>The versions of the tables. The first pruning raises the version, so that release 1.6 refuses to write.</summary>
    public const int Version = 1, PrunedVersion = 2;

    // About what a row and its index entry take in addition to the record.
    private const int RowOverhead = 64;

    public PostgresSchema(string name)
    {
        if (name.Length is 0 or > 60 || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
            throw new ArgumentException($"'{name}' is not a schema name: letters, digits and underscores.", nameof(name));
        Name = name;
    }

    /// <summary>The schema name, which is safe to use in quoted identifiers without escaping.</summary>
    public string Name { get; }

    private string Channel => "journal " + Name;

    private string Key => $"hashtextextended('walrus ledger journal {Name}', 0)";

    private string Holders => $"""
        FROM pg_locks JOIN pg_stat_activity session USING (pid)
        WHERE locktype = 'advisory' AND granted AND datname = current_database() AND (classid::bigint << 32) + objid::bigint = {Key}
        """;

    /// <summary>Tries to take the advisory lock, which only one session can hold.</summary>
    public string TryLock => $"SELECT pg_try_advisory_lock({Key})";

    /// <summary>
    /// Terminates the session that holds the lock if its client has sent nothing for $1 seconds, during or between statements. Returns
    /// whether it did. A healthy writer sends keepalives more often, and a session that is executing a statement or waiting for a standby
    /// is not waiting for its client.
    /// </summary>
    public string EndSilentHolder =>
        $"SELECT coalesce(bool_or(pg_terminate_backend(pid)), false) {Holders} "
        + "AND wait_event = 'ClientRead' AND state_change < clock_timestamp() - $1 * interval '1 second'";

    /// <summary>Checks that this session still runs in backend process $1, holds the lock, and uses synchronous commits.</summary>
    public string IsWriter =>
        "SELECT pg_backend_pid() = $1 AND current_setting('synchronous_commit') = 'on' "
        + $"AND EXISTS (SELECT {Holders} AND pid = pg_backend_pid())";

    /// <summary>Returns the id of the backend process that serves the session.</summary>
    public const string Process = "SELECT pg_backend_pid()";

    /// <summary>
    /// Initializes a writer's session, so that the server drops a client whose machine has vanished within seconds rather than hours, and
    /// releases its lock. A frozen process still keeps its connection alive; see <see cref="EndSilentHolder"/>.
    /// </summary>
    public const string BeginSession = """
        SET tcp_keepalives_idle = 3;
        SET tcp_keepalives_interval = 1;
        SET tcp_keepalives_count = 4;
        SET tcp_user_timeout = 7000
        """;

    /// <summary>Checks whether the tables exist.</summary>
    public string Exists => $"SELECT to_regclass('\"{Name}\".format') IS NOT NULL";

    /// <summary>Creates the tables.</summary>
    public string Create => $"""
        CREATE SCHEMA IF NOT EXISTS "{Name}";
        CREATE TABLE "{Name}".format (version integer NOT NULL);
        CREATE TABLE "{Name}".record (position bigint PRIMARY KEY, chain integer NOT NULL, bytes bytea NOT NULL);
        ALTER TABLE "{Name}".record ALTER COLUMN bytes SET STORAGE EXTERNAL;
        INSERT INTO "{Name}".format VALUES ({Version})
        """;

    /// <summary>Checks whether the tables for pruning exist.</summary>
    public string IsExtended => $"SELECT to_regclass('\"{Name}\".beginning') IS NOT NULL";

    /// <summary>Creates the tables for pruning, which release 1.6 ignores.</summary>
    public string Extend => $"""
        CREATE TABLE "{Name}".beginning (id uuid NOT NULL, position bigint PRIMARY KEY, chain integer NOT NULL, frames bigint NOT NULL);
        CREATE TABLE "{Name}".beginning_frame (
            beginning uuid, number bigint, checksum integer NOT NULL, bytes bytea NOT NULL, PRIMARY KEY (beginning, number));
        ALTER TABLE "{Name}".beginning_frame ALTER COLUMN bytes SET STORAGE EXTERNAL;
        CREATE TABLE "{Name}".bookmark (process text PRIMARY KEY, height bigint NOT NULL, seen bigint NOT NULL);
        INSERT INTO "{Name}".beginning VALUES ('{Guid.Empty}', 1, 0, 0)
        """;

    /// <summary>Estimates the size of the records from $1 to $2 by every $3th of them. One large record must not inflate that.</summary>
    public string Measure => $"""
        SELECT least(coalesce(sum(octet_length(bytes) + {RowOverhead}), 0) * $3, pg_total_relation_size('"{Name}".record'))
        FROM "{Name}".record WHERE position = ANY(ARRAY(SELECT generate_series($1, $2, $3)))
        """;

    /// <summary>
    /// Reads the version with a no-op update, which waits for replication. A standby that has this write also has all earlier writes, so a
    /// new writer never acknowledges records that its predecessor did not replicate.
    /// </summary>
    public string Confirm => $"UPDATE \"{Name}\".format SET version = version RETURNING version";

    /// <summary>Whether the session of process $1 is running a statement, or was active a moment ago.</summary>
    public const string IsAtWork =
        "SELECT state = 'active' OR state_change > clock_timestamp() - interval '1 minute' FROM pg_stat_activity WHERE pid = $1";

    /// <summary>Returns the position of the next record.</summary>
    public string Head => $"SELECT coalesce(max(position) + 1, 0) FROM \"{Name}\".record";

    /// <summary>
    /// Selects the records from $1 up to but excluding $2, in order, as many as fit in $3 bytes and at least one. Also selects the
    /// preceding row without its bytes, to supply the initial checksum. PostgreSQL knows a value's length without reading the value.
    /// </summary>
    public string Read => $"""
        SELECT position, chain, bytes FROM (
            SELECT position, chain, CASE WHEN position >= $1 THEN bytes END AS bytes,
                sum(CASE WHEN position >= $1 THEN octet_length(bytes) ELSE 0 END) OVER (ORDER BY position) - octet_length(bytes) AS before
            FROM "{Name}".record WHERE position >= $1 - 1 AND position < $2) page
        WHERE before < $3 ORDER BY position
        """;

    /// <summary>
    /// Atomically appends the checksums $2 and bytes $3 at position $1, provided that $1 is the head and the session runs in backend
    /// process $4. Sends the notification $5 to listeners, and returns the number of added records.
    /// </summary>
    public string Append => $"""
        WITH added AS (
            INSERT INTO "{Name}".record SELECT $1 + place - 1, chain, bytes FROM unnest($2, $3) WITH ORDINALITY AS new (chain, bytes, place)
            WHERE $1 = (SELECT coalesce(max(position) + 1, 0) FROM "{Name}".record) AND pg_backend_pid() = $4
            RETURNING 1)
        SELECT count(*), pg_notify('{Channel}', CASE WHEN count(*) > 0 THEN $5 ELSE '' END) FROM added
        """;

    /// <summary>Subscribes the session to notifications of appends.</summary>
    public string Listen => $"LISTEN \"{Channel}\"";

    /// <summary>Whether the session of process $1 has logged in with the same role as this one.</summary>
    public const string HasOwnRole = "SELECT usename = session_user FROM pg_stat_activity WHERE pid = $1";

    /// <summary>The journal's location for messages, without the password.</summary>
    public string Describe(string connectionString)
    {
        var builder = new NpgsqlConnectionStringBuilder(connectionString);
        return $"{PostgresHosts.Describe(builder)}/{builder.Database}, schema {Name}";
    }

    /// <summary>Runs a statement, and returns its first value.</summary>
    public static async Task<object?> QueryAsync(NpgsqlConnection connection, string text, params object[] values)
    {
        await using NpgsqlCommand command = Command(connection, text, values);
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Creates a command with positional parameters.</summary>
    public static NpgsqlCommand Command(NpgsqlConnection connection, string text, params object[] values)
    {
        NpgsqlCommand command = connection.CreateCommand();
#pragma warning disable CA2100 // The only interpolated value is the schema name, which is validated.
        command.CommandText = text;
#pragma warning restore CA2100
        foreach (object value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }
}

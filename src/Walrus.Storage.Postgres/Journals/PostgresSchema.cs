using Npgsql;

namespace Walrus.Storage.Journals;

/// <summary>The tables of a journal and everything that is said to them.</summary>
internal sealed class PostgresSchema
{
    /// <summary>Version of the tables. Increment when they change.</summary>
    public const int Version = 1;

    public PostgresSchema(string name)
    {
        if (name.Length is 0 or > 60 || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
            throw new ArgumentException($"'{name}' is not a schema name: letters, digits and underscores.", nameof(name));
        Name = name;
    }

    /// <summary>The schema's name, which needs no quotes inside quotes.</summary>
    public string Name { get; }

    private string Channel => "journal " + Name;

    private string Key => $"hashtextextended('walrus ledger journal {Name}', 0)";

    private string Holders => $"""
        FROM pg_locks JOIN pg_stat_activity session USING (pid)
        WHERE locktype = 'advisory' AND granted AND datname = current_database() AND (classid::bigint << 32) + objid::bigint = {Key}
        """;

    /// <summary>Takes the lock that only one session of the database can hold.</summary>
    public string TryLock => $"SELECT pg_try_advisory_lock({Key})";

    /// <summary>
    /// Ends the session that holds the lock if its client has sent nothing for $1 seconds, in a statement or between two, and tells whether
    /// it did. A writer that lives sends something more often; one that works on a statement or waits for a standby waits for no client.
    /// </summary>
    public string EndSilentHolder =>
        $"SELECT coalesce(bool_or(pg_terminate_backend(pid)), false) {Holders} "
        + "AND wait_event = 'ClientRead' AND state_change < clock_timestamp() - $1 * interval '1 second'";

    /// <summary>Whether this session is still that of process $1, has the lock, and waits for commits to be durable.</summary>
    public string IsWriter =>
        "SELECT pg_backend_pid() = $1 AND current_setting('synchronous_commit') = 'on' "
        + $"AND EXISTS (SELECT {Holders} AND pid = pg_backend_pid())";

    /// <summary>The process that serves the session.</summary>
    public const string Process = "SELECT pg_backend_pid()";

    /// <summary>
    /// The first statements of a writer's session. The server gives up a client whose machine is gone within seconds, not hours, and frees
    /// its lock. A frozen process keeps its connection alive all the same: see <see cref="EndSilentHolder"/>.
    /// </summary>
    public const string BeginSession = """
        SET synchronous_commit = on;
        SET statement_timeout = 0;
        SET tcp_keepalives_idle = 3;
        SET tcp_keepalives_interval = 1;
        SET tcp_keepalives_count = 4;
        SET tcp_user_timeout = 7000
        """;

    /// <summary>Whether there are tables.</summary>
    public string Exists => $"SELECT to_regclass('\"{Name}\".format') IS NOT NULL";

    /// <summary>Creates them.</summary>
    public string Create => $"""
        CREATE SCHEMA IF NOT EXISTS "{Name}";
        CREATE TABLE "{Name}".format (version integer NOT NULL);
        CREATE TABLE "{Name}".record (position bigint PRIMARY KEY, chain integer NOT NULL, bytes bytea NOT NULL);
        ALTER TABLE "{Name}".record ALTER COLUMN bytes SET STORAGE EXTERNAL;
        INSERT INTO "{Name}".format VALUES ({Version})
        """;

    /// <summary>
    /// Says which version there is, by a write that changes nothing: once a standby has it, it has everything before it too, so that
    /// nothing is acknowledged that a writer before this one left behind and no standby ever got.
    /// </summary>
    public string Confirm => $"UPDATE \"{Name}\".format SET version = version RETURNING version";

    /// <summary>Whether the session of process $1 is running a statement, or was active a moment ago.</summary>
    public const string IsAtWork =
        "SELECT state = 'active' OR state_change > clock_timestamp() - interval '1 minute' FROM pg_stat_activity WHERE pid = $1";

    /// <summary>The head.</summary>
    public string Head => $"SELECT coalesce(max(position) + 1, 0) FROM \"{Name}\".record";

    /// <summary>
    /// The records from $1 to before $2 in order, as many as fit into $3 bytes but at least one, and before them the one that tells the
    /// first one's checksum, without its bytes. The length of a value is known without reading it.
    /// </summary>
    public string Read => $"""
        SELECT position, chain, bytes FROM (
            SELECT position, chain, CASE WHEN position >= $1 THEN bytes END AS bytes,
                sum(CASE WHEN position >= $1 THEN octet_length(bytes) ELSE 0 END) OVER (ORDER BY position) - octet_length(bytes) AS before
            FROM "{Name}".record WHERE position >= $1 - 1 AND position < $2) page
        WHERE before < $3 ORDER BY position
        """;

    /// <summary>
    /// Appends at $1 the chains $2 and bytes $3, all or nothing, and only when $1 is the head and the session that of process $4;
    /// sends the notice $5 to those who listen, and returns how many records it added.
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
        return $"{builder.Host}:{builder.Port}/{builder.Database}, schema {Name}";
    }

    /// <summary>A command with its parameters in order.</summary>
    public static NpgsqlCommand Command(NpgsqlConnection connection, string text, params object[] values)
    {
        NpgsqlCommand command = connection.CreateCommand();
#pragma warning disable CA2100 // Nothing in the text but the schema's name, which is checked to be letters, digits and underscores.
        command.CommandText = text;
#pragma warning restore CA2100
        foreach (object value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }
}

namespace Walrus.Storage.Postgres;

/// <summary>
/// The settings that every session sets for itself, so that those of the server, the database or the role cannot change its results.
/// docs/run/database.md lists those that a session cannot set.
/// </summary>
internal static class PostgresSettings
{
    /// <summary>
    /// Sets each one that this version of PostgreSQL has, even if it has the right value now, because a reload could change that. Only a
    /// superuser may set <c>session_replication_role</c>, so any other role is refused while that turns S3's triggers off.
    /// </summary>
    public const string Apply = """
        SELECT set_config(name, value, false) FROM (VALUES
            -- A commit waits for the standby, and a warning says when that wait was cut short.
            ('synchronous_commit', 'on'), ('client_min_messages', 'warning'),

            -- A statement that follows a lock sees what the lock's last holder wrote.
            ('default_transaction_isolation', 'read committed'),

            -- Statements mean what they say.
            ('standard_conforming_strings', 'on'), ('transform_null_equals', 'off'), ('array_nulls', 'on'), ('bytea_output', 'hex'),

            -- The client has its own limits. An idle session may hold a lock, or listen.
            ('statement_timeout', '0'), ('lock_timeout', '0'), ('transaction_timeout', '0'), ('idle_session_timeout', '0'),
            ('exit_on_error', 'off'),

            -- By default, PostgreSQL keeps the session of a vanished machine for two hours.
            ('tcp_keepalives_idle', '10'), ('tcp_keepalives_interval', '1'), ('tcp_keepalives_count', '5'), ('tcp_user_timeout', '15000')
        ) AS wanted (name, value) WHERE current_setting(name, true) IS NOT NULL
        UNION ALL
        SELECT set_config('session_replication_role', 'origin', false) WHERE current_setting('session_replication_role') = 'replica'
        """;
}

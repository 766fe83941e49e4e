using Npgsql;

namespace Walrus.Storage.Postgres.Failover;

/// <summary>What a host said when it was last asked for its role. With no value, it is a standby.</summary>
/// <param name="Timeline">The timeline of a primary. Each promotion raises it.</param>
/// <param name="Failure">Why it gave no answer, or why a primary that has answered admits no new session.</param>
/// <param name="Server">Tells apart the primaries to which one name leads in turn.</param>
internal sealed record HostRole(long? Timeline = null, Exception? Failure = null, ServerRun? Server = null)
{
    public static readonly HostRole Standby = new();

    private const string Role =
        "SELECT pg_is_in_recovery(), pg_postmaster_start_time(), current_setting('default_transaction_read_only') = 'on'";

    private const string CurrentTimeline = "SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint";

    /// <summary>Whether the server admits no new sessions. In a smart shutdown, it also waits for the open ones to end.</summary>
    public bool IsClosing => Failure is PostgresException { SqlState: PostgresErrorCodes.CannotConnectNow };

    /// <param name="before">An earlier answer. A primary must restart to change its timeline, so that is not read again.</param>
    /// <exception cref="NpgsqlException">A query fails.</exception>
    public static async Task<HostRole> ReadAsync(NpgsqlConnection session, HostRole? before = null)
    {
        ServerRun server;
        await using (NpgsqlCommand ask = new(Role, session))
        await using (NpgsqlDataReader row = await ask.ExecuteReaderAsync())
        {
            await row.ReadAsync();
            if (row.GetBoolean(0))
                return Standby;
            server = new ServerRun(row.GetDateTime(1), row.GetBoolean(2));
        }

        return new HostRole(before?.Server == server ? before.Timeline : await ReadTimelineAsync(session), Server: server);
    }

    private static async Task<long> ReadTimelineAsync(NpgsqlConnection session)
    {
        try
        {
            await using NpgsqlCommand ask = new(CurrentTimeline, session);
            return (long)(await ask.ExecuteScalarAsync())!;
        }
        catch (PostgresException ex) when (ex is { InvariantSeverity: "ERROR", SqlState: not PostgresErrorCodes.QueryCanceled })
        {
            // A server may withhold these functions. Its primaries then rank equally.
            return 0;
        }
    }
}

/// <summary>One run of a primary, as a session sees it.</summary>
/// <param name="IsReadOnly">A session keeps this setting of its role or its database, even after an administrator has removed it.</param>
internal sealed record ServerRun(DateTime Started, bool IsReadOnly);

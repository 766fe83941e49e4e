using System.Data;
using Npgsql;

namespace Walrus.Storage.Postgres;

/// <summary>A standby that is connected to the primary.</summary>
/// <param name="BytesBehind">How much of the primary's log it has not made durable yet.</param>
internal sealed record PostgresStandby(string Name, bool IsSynchronous, long BytesBehind);

/// <summary>How a PostgreSQL server replicates its commits.</summary>
/// <param name="WaitsForStandby">Whether <c>synchronous_standby_names</c> is set.</param>
/// <param name="HasStandby">Whether as many of the named standbys are connected as a commit needs.</param>
/// <param name="Standbys">Null if the role lacks <c>pg_monitor</c>.</param>
internal sealed record PostgresReplication(bool WaitsForStandby, bool HasStandby, PostgresStandby[]? Standbys)
{
    // Every role sees the name of each standby, but only a member of pg_read_all_stats, which pg_monitor includes, sees its state.
    private const string Overview = """
        SELECT current_setting('synchronous_standby_names') AS required, pg_has_role('pg_read_all_stats', 'USAGE') AS sees_details,
            ARRAY (SELECT application_name FROM pg_stat_replication WHERE sync_state IS NULL OR sync_state IN ('sync', 'quorum')) AS ready
        """;

    private const string Details = """
        SELECT application_name, sync_state IN ('sync', 'quorum') AS is_synchronous,
            greatest(pg_current_wal_flush_lsn() - flush_lsn, 0)::bigint AS behind
        FROM pg_stat_replication WHERE flush_lsn IS NOT NULL ORDER BY 2 DESC, 1
        """;

    /// <exception cref="NpgsqlException">A query fails.</exception>
    public static async Task<PostgresReplication> ReadAsync(NpgsqlConnection connection)
    {
        PostgresReplication found;
        await using (NpgsqlCommand ask = new(Overview, connection))
        await using (NpgsqlDataReader row = await ask.ExecuteReaderAsync())
        {
            await row.ReadAsync();
            RequiredStandbys required = RequiredStandbys.Parse(row.GetString("required"));
            bool hasStandby = required.AreAmong(await row.GetFieldValueAsync<string[]>("ready"));
            found = new(required.Count > 0, hasStandby, row.GetBoolean("sees_details") ? [] : null);
        }

        return found.Standbys is null ? found : found with { Standbys = await ListStandbysAsync(connection) };
    }

    private static async Task<PostgresStandby[]> ListStandbysAsync(NpgsqlConnection connection)
    {
        List<PostgresStandby> standbys = [];
        await using NpgsqlCommand ask = new(Details, connection);
        await using NpgsqlDataReader rows = await ask.ExecuteReaderAsync();
        while (await rows.ReadAsync())
            standbys.Add(new(rows.GetString("application_name"), rows.GetBoolean("is_synchronous"), rows.GetInt64("behind")));
        return [.. standbys];
    }
}

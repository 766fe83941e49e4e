using System.Data.Common;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Npgsql;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Storage.Postgres.Recovery;

/// <summary>
/// The table through which <c>walrus cluster recover</c> and the hosts talk. It has the state of the recovery, the command's latest call,
/// and each host's answer. The database is the one place that all of them reach, even when it has lost the list of hosts. Only the command
/// creates the table. Every method throws <see cref="ClusterException"/> if the database fails.
/// </summary>
internal sealed class RecoveryBoard(string connectionString, TimeProvider time) : IDisposable
{
    private const string Table = "walrus_cluster.recovery", StateRow = "state", CallRow = "call", AnswerRow = "answer ";
    private const string Write = $"INSERT INTO {Table} VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET document = $2";

    // IF NOT EXISTS would require permission to create schemas, even if an administrator has already created this one.
    private const string Create = $"""
        DO 'BEGIN IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = ''walrus_cluster'')
            THEN CREATE SCHEMA walrus_cluster; END IF; END';
        CREATE TABLE IF NOT EXISTS {Table} (name text PRIMARY KEY, document text NOT NULL)
        """;

    private static readonly string Journal = new PostgresJournalOptions().Schema;
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    private readonly PostgresPool _pool = PostgresPool.Acquire(connectionString);
    private DbDataSource? _sessions;

    public async Task<(RecoveryState? State, HostCall? Call)> ReadAsync(CancellationToken cancellationToken)
    {
        if (!await HasTableAsync(cancellationToken))
            return default;
        Dictionary<string, string> rows = await ReadRowsAsync($"name IN ('{StateRow}', '{CallRow}')", cancellationToken);
        return (Parse(rows.GetValueOrDefault(StateRow), RecoveryJson.Default.RecoveryState),
            Parse(rows.GetValueOrDefault(CallRow), RecoveryJson.Default.HostCall));
    }

    public async Task<HostAnswer[]> ReadAnswersAsync(HostCall call, CancellationToken cancellationToken) =>
    [
        .. from row in await ReadRowsAsync($"name LIKE '{AnswerRow}%'", cancellationToken)
           let answer = Parse(row.Value, RecoveryJson.Default.HostAnswer)
           where answer.Call == call.Id
           orderby answer.Host.Length, answer.Host
           select answer,
    ];

    public Task<List<RecordDigest>> ReadDigestsAsync(long[] positions, CancellationToken cancellationToken) =>
        UseAsync(database => RecordDigest.ReadAsync(database, positions), cancellationToken);

    /// <summary>Returns whether a host has raised the <see cref="LossSignal"/>.</summary>
    public Task<bool> IsLossSignaledAsync(CancellationToken cancellationToken) => UseAsync(LossSignal.IsRaisedAsync, cancellationToken);

    /// <summary>Creates the table, and takes a lock that lasts until the session is disposed or the process ends.</summary>
    public async Task<IAsyncDisposable> OpenForCommandAsync(CancellationToken cancellationToken)
    {
        DbDataSource sessions = _sessions ??= _pool.CreateSessions();
        var session = (NpgsqlConnection)await ExplainAsync(() => sessions.OpenConnectionAsync(cancellationToken).AsTask());
        try
        {
            const string TakeLock = "SELECT pg_try_advisory_lock(hashtextextended('walrus cluster recovery', 0))";
            if (await ExplainAsync(() => ExecuteAsync(session, TakeLock)) is not true)
                throw new ClusterException("Another `walrus cluster recover` is running.", "Wait for it, or stop it.");
            await ExplainAsync(() => ExecuteAsync(session, Create));
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    public Task CallAsync(HostCall call, CancellationToken cancellationToken) =>
        ExecuteAsync(Write, [CallRow, JsonSerializer.Serialize(call, RecoveryJson.Default.HostCall)], cancellationToken);

    /// <summary>Writes an answer, unless the command has ended meanwhile.</summary>
    public Task AnswerAsync(HostAnswer answer, CancellationToken cancellationToken) => ExecuteAsync(
        $"""
        INSERT INTO {Table} SELECT $1, $2 FROM {Table} WHERE name = '{CallRow}' ON CONFLICT (name) DO UPDATE SET document = $2
        """,
        [AnswerRow + answer.Run, JsonSerializer.Serialize(answer, RecoveryJson.Default.HostAnswer)], cancellationToken);

    public Task EndCallsAsync(CancellationToken cancellationToken) =>
        ExecuteAsync($"DELETE FROM {Table} WHERE name <> '{StateRow}'", [], cancellationToken);

    public Task SaveAsync(RecoveryState state, CancellationToken cancellationToken) =>
        ExecuteAsync(Write, [StateRow, Format(state)], cancellationToken);

    /// <summary>Changes or removes the state, unless somebody else has changed it.</summary>
    public Task ReplaceAsync(RecoveryState known, RecoveryState? next, CancellationToken cancellationToken)
    {
        const string IsKnown = $"name = '{StateRow}' AND document = $1";
        return next is null
            ? ExecuteAsync($"DELETE FROM {Table} WHERE {IsKnown}", [Format(known)], cancellationToken)
            : ExecuteAsync($"UPDATE {Table} SET document = $2 WHERE {IsKnown}", [Format(known), Format(next)], cancellationToken);
    }

    /// <summary>
    /// Leaves the note of a restore beside the journal. Each start then accepts the journal, although its host may have followed blocks
    /// that were in no copy.
    /// </summary>
    public Task NoteRestoreAsync(DateTimeOffset date, CancellationToken cancellationToken) => ExecuteAsync(
        $"DROP TABLE IF EXISTS {Journal}.restored; CREATE TABLE {Journal}.restored AS SELECT text '{date:O}' AS note",
        [], cancellationToken);

    public void Dispose()
    {
        _sessions?.Dispose();
        _pool.Dispose();
    }

    private static string Format(RecoveryState state) => JsonSerializer.Serialize(state, RecoveryJson.Default.RecoveryState);

    private static T? Parse<T>(string? document, JsonTypeInfo<T> type) where T : class =>
        document is null ? null : JsonSerializer.Deserialize(document, type);

    private static async Task<object?> ExecuteAsync(NpgsqlConnection database, string sql, params object[] values)
    {
        await using NpgsqlCommand command = PostgresSchema.Command(database, sql, values);
        return await CommitWarnings.ExecuteAsync(command, CancellationToken.None);
    }

    // Asking first keeps an error about the missing table out of the server's log, where every process would cause one every few seconds.
    private async Task<bool> HasTableAsync(CancellationToken cancellationToken) =>
        await ExecuteAsync($"SELECT to_regclass('{Table}') IS NOT NULL", [], cancellationToken) is true;

    private Task<object?> ExecuteAsync(string sql, object[] values, CancellationToken cancellationToken) =>
        UseAsync(database => ExecuteAsync(database, sql, values), cancellationToken);

    private Task<Dictionary<string, string>> ReadRowsAsync(string condition, CancellationToken cancellationToken) => UseAsync(
        async database =>
        {
            Dictionary<string, string> rows = [];
            await using NpgsqlCommand command = PostgresSchema.Command(database, $"SELECT name, document FROM {Table} WHERE {condition}");
            await using NpgsqlDataReader row = await command.ExecuteReaderAsync(CancellationToken.None);
            while (await row.ReadAsync(CancellationToken.None))
                rows.Add(row.GetString(0), row.GetString(1));
            return rows;
        },
        cancellationToken);

    private Task<T> UseAsync<T>(Func<NpgsqlConnection, Task<T>> query, CancellationToken cancellationToken) =>
        ExplainAsync(() => _pool.QueryAsync(query, AnswerLimit, time, cancellationToken));

    private async Task<T> ExplainAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception ex) when (ex is NpgsqlException or System.Net.Sockets.SocketException)
        {
            throw new ClusterException(
                $"The cluster's database at {_pool.Server} cannot be used: {_pool.Explain(ex)}",
                "Check that it is running, and the connection string.", ex);
        }
    }
}

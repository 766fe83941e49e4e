using System.Data;
using Npgsql;

namespace Walrus.Storage.Postgres.Journals;

/// <summary>
/// The session that holds the journal's lock and appends records. Its statements have no client-side timeout. If a commit is cancelled
/// while the standby is down, the database reports success with a warning, although the standby does not have the commit.
/// </summary>
internal sealed class PostgresWriter : IAsyncDisposable
{
    private readonly NpgsqlConnection _session;
    private readonly PostgresPool _others;
    private readonly PostgresJournalOptions _options;
    private readonly string _location;

    // A statement that the database never responded to. The session is closed after Npgsql has ended it, which can take a while.
    private Task? _abandoned;

    private PostgresWriter(NpgsqlConnection session, PostgresPool others, PostgresJournalOptions options, string location) =>
        (_session, _others, _options, _location) = (session, others, options, location);

    /// <summary>Opens a writer session.</summary>
    /// <param name="source">Creates the session's unpooled connection.</param>
    /// <param name="others">Provides the connections that check on this session.</param>
    /// <param name="options">The timeouts.</param>
    /// <param name="location">The journal's location, for messages.</param>
    /// <exception cref="SharedSessionException">The connection does not have a dedicated session.</exception>
    public static async Task<PostgresWriter> BeginAsync(
        PostgresSource source, PostgresPool others, PostgresJournalOptions options, string location, CancellationToken cancellationToken)
    {
        PostgresWriter writer = new(await source.OpenConnectionAsync(cancellationToken), others, options, location);
        try
        {
            await using (NpgsqlConnection second = await source.OpenConnectionAsync(cancellationToken))
                await writer.RequireOwnSessionAsync(second, cancellationToken);
            await using NpgsqlCommand begin = PostgresSchema.Command(writer.Session, PostgresSchema.BeginSession);
            await begin.ExecuteNonQueryAsync(cancellationToken);
            return writer;
        }
        catch
        {
            await writer.DisposeAsync();
            throw;
        }
    }

    /// <summary>The id of the backend process that serves the session. A pooler reports a different id when a client connects.</summary>
    public int Process { get; private set; }

    /// <summary>The underlying connection, for read-only queries.</summary>
    public NpgsqlConnection Session => _session;

    /// <summary>Runs a write statement, and returns once the write is as durable as the database guarantees.</summary>
    /// <exception cref="NpgsqlException">The write failed, or its outcome is unknown.</exception>
    public async Task<object?> WriteAsync(string text, object[] values, CancellationToken cancellationToken)
    {
        var givingUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // Run on another thread, because Npgsql blocks a new statement while its keepalive waits for a response.
        Task<object?> answer = Task.Run(() => ExecuteAsync(text, values, givingUp.Token), CancellationToken.None);
        if (!await IsAnsweredAsync(answer))
        {
            _abandoned = AbandonAsync(answer, givingUp);
            throw new NpgsqlException("the database is not responding");
        }

        givingUp.Dispose();
        try
        {
            return await answer;
        }
        catch (InvalidOperationException ex) when (_session.State != ConnectionState.Open)
        {
            throw new NpgsqlException("the connection is broken", ex);
        }
    }

    /// <summary>Checks in a separate statement that this session still has its lock and settings.</summary>
    /// <exception cref="SharedSessionException">The session has lost its lock or settings.</exception>
    public async Task RequireLockAsync(PostgresSchema schema, CancellationToken cancellationToken)
    {
        await using NpgsqlCommand ask = PostgresSchema.Command(_session, schema.IsWriter, Process);
        if (await ask.ExecuteScalarAsync(cancellationToken) is not true)
            throw new SharedSessionException(_location);
    }

    public ValueTask DisposeAsync() => _abandoned is null ? _session.DisposeAsync() : ValueTask.CompletedTask;

    private async Task<object?> ExecuteAsync(string text, object[] values, CancellationToken cancellationToken)
    {
        await using NpgsqlCommand command = PostgresSchema.Command(_session, text, values);
        command.CommandTimeout = 0;
        return await CommitWarnings.ExecuteAsync(command, cancellationToken);
    }

    private async Task AbandonAsync(Task statement, CancellationTokenSource givingUp)
    {
        using (givingUp)
        {
            await givingUp.CancelAsync();
            await statement.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _session.DisposeAsync();
    }

    /// <summary>
    /// Throws if a pooler shares this session. Such a pooler assigns the most recently released session to the next client.
    /// </summary>
    private async Task RequireOwnSessionAsync(NpgsqlConnection second, CancellationToken cancellationToken)
    {
        Process = await FindProcessAsync(_session, cancellationToken);
        if (await FindProcessAsync(second, cancellationToken) == Process || await FindProcessAsync(_session, cancellationToken) != Process)
            throw new SharedSessionException(_location);
    }

    private static async Task<int> FindProcessAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using NpgsqlCommand ask = PostgresSchema.Command(connection, PostgresSchema.Process);
        return (int)(await ask.ExecuteScalarAsync(cancellationToken))!;
    }

    /// <summary>
    /// Waits for a statement's response. A slow statement may be waiting for a standby, or its response may be lost, so keep waiting only
    /// while the database reports that the session is working.
    /// </summary>
    private async Task<bool> IsAnsweredAsync(Task answer)
    {
        do
            await answer.WaitAsync(_options.AnswerPatience, _options.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!answer.IsCompleted && await IsAtWorkAsync());
        return answer.IsCompleted;
    }

    private async Task<bool> IsAtWorkAsync()
    {
        try
        {
            return await _others.QueryAsync(QueryAsync, _options.AnswerPatience, _options.Time, CancellationToken.None);
        }
        catch (NpgsqlException)
        {
            return false;
        }

        async Task<bool> QueryAsync(NpgsqlConnection other)
        {
            await using NpgsqlCommand ask = PostgresSchema.Command(other, PostgresSchema.IsAtWork, Process);
            return await ask.ExecuteScalarAsync() is true;
        }
    }
}

/// <summary>
/// Thrown when a connection pooler shares sessions among clients, so that locks and settings do not last between statements.
/// </summary>
/// <param name="location">The journal's location.</param>
internal sealed class SharedSessionException(string location)
    : StorageException(
        $"The ledger needs a direct connection or session mode: a pooler shares the sessions of {location} among its clients.");

using System.Data;
using Npgsql;

namespace Walrus.Storage.Journals;

/// <summary>
/// The session that holds the journal's lock and appends. Its statements have no client-side timeout:
/// a database whose standby is down answers a commit that is cancelled with success and a warning, although the standby does not have it.
/// </summary>
internal sealed class PostgresWriter : IAsyncDisposable
{
    private readonly NpgsqlConnection _session;
    private readonly PostgresPool _others;
    private readonly PostgresJournalOptions _options;
    private readonly string _location;
    private string? _warning;

    // A statement that the database never answered. The session closes when it has ended, which takes Npgsql a while.
    private Task? _abandoned;

    private PostgresWriter(NpgsqlConnection session, PostgresPool others, PostgresJournalOptions options, string location)
    {
        (_session, _others, _options, _location) = (session, others, options, location);
        session.Notice += (_, notice) => Hear(notice.Notice);
    }

    /// <summary>Begins a session.</summary>
    /// <param name="source">Makes its connection, which goes to no pool.</param>
    /// <param name="others">Makes those that ask after it.</param>
    /// <param name="options">How long it waits.</param>
    /// <param name="location">Which journal.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="SharedSessionException">The connection has no session of its own.</exception>
    public static async Task<PostgresWriter> BeginAsync(
        NpgsqlDataSource source, PostgresPool others, PostgresJournalOptions options, string location, CancellationToken cancellationToken)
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

    /// <summary>The database's process that serves the session. A pooler tells clients another number when they connect.</summary>
    public int Process { get; private set; }

    /// <summary>For questions, which change nothing.</summary>
    public NpgsqlConnection Session => _session;

    /// <summary>Runs a statement that writes, and returns when what it wrote is as durable as the database promises.</summary>
    /// <exception cref="NpgsqlException">It is not, or that is unknown.</exception>
    public async Task<object?> WriteAsync(string text, object[] values, CancellationToken cancellationToken)
    {
        _warning = null;
        var givingUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // Npgsql blocks a new statement while its keepalive waits for an answer.
        Task<object?> answer = Task.Run(() => ExecuteAsync(text, values, givingUp.Token), CancellationToken.None);
        if (!await IsAnsweredAsync(answer))
        {
            _abandoned = AbandonAsync(answer, givingUp);
            throw new NpgsqlException("the database is not responding");
        }

        givingUp.Dispose();
        try
        {
            object? result = await answer;
            return _warning is { } warning ? throw new NpgsqlException($"the database did not confirm the commit: {warning}") : result;
        }
        catch (InvalidOperationException broken) when (_session.State != ConnectionState.Open)
        {
            throw new NpgsqlException("the connection is broken", broken);
        }
    }

    /// <summary>Asks, in a statement of its own, whether lock and settings are still those of this session.</summary>
    /// <exception cref="SharedSessionException">They are not.</exception>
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
        return await command.ExecuteScalarAsync(cancellationToken);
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

    /// <summary>A pooler that gives away sessions by the statement gives the one that was free last to the next who asks.</summary>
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
    /// A statement that takes long may wait for a standby, or its answer may never come: the database says which, or nothing.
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
            return await _others.QueryAsync(AskAsync, _options.AnswerPatience, _options.Time, CancellationToken.None);
        }
        catch (NpgsqlException)
        {
            return false;
        }

        async Task<bool> AskAsync(NpgsqlConnection other)
        {
            await using NpgsqlCommand ask = PostgresSchema.Command(other, PostgresSchema.IsAtWork, Process);
            return await ask.ExecuteScalarAsync() is true;
        }
    }

    private void Hear(PostgresNotice notice)
    {
        if (notice.InvariantSeverity == "WARNING")
            _warning = notice.MessageText;
    }
}

/// <summary>
/// A connection pooler shares sessions among clients, so by the next statement a lock or a setting may belong to another client.
/// </summary>
/// <param name="location">Which journal.</param>
public sealed class SharedSessionException(string location)
    : StorageException(
        $"The ledger needs a direct connection or session mode: a pooler shares the sessions of {location} among its clients.");

using Npgsql;

namespace Walrus.Storage.Postgres;

/// <summary>
/// Notices commits that the synchronous standby lacks. If a timeout or an administrator cancels the wait for the standby, PostgreSQL
/// reports success, and only adds a warning.
/// </summary>
internal sealed class CommitWarnings : IDisposable
{
    private readonly NpgsqlConnection _session;
    private string? _warning;

    /// <summary>Listens to a session until it is disposed.</summary>
    public CommitWarnings(NpgsqlConnection session) => (_session = session).Notice += Hear;

    /// <summary>Runs a statement that commits by itself, and returns its first value.</summary>
    /// <exception cref="NpgsqlException">It fails, or its commit is not confirmed.</exception>
    public static async Task<object?> ExecuteAsync(NpgsqlCommand command, CancellationToken cancellationToken)
    {
        using CommitWarnings warnings = new(command.Connection!);
        object? result = await command.ExecuteScalarAsync(cancellationToken);
        warnings.RequireNone();
        return result;
    }

    /// <exception cref="NpgsqlException">A commit is not confirmed.</exception>
    public void RequireNone()
    {
        if (_warning is { } warning)
            throw new NpgsqlException($"the database did not confirm the commit: {warning}", new TimeoutException(warning));
    }

    public void Dispose() => _session.Notice -= Hear;

    // That warning has no code of its own, and its text may be translated.
    private void Hear(object sender, NpgsqlNoticeEventArgs heard)
    {
        if (heard.Notice.InvariantSeverity == "WARNING")
            _warning = heard.Notice.MessageText;
    }
}

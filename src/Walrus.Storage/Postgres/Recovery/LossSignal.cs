using System.Data.Common;
using System.Net.Sockets;
using Npgsql;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Storage.Postgres.Recovery;

/// <summary>
/// Lets a host that waits for the right database warn the others. It is in no cluster, so they cannot ask it, and one with a new data
/// folder would continue the older ledger. The signal is an advisory lock, which changes nothing in the database and ends with its host.
/// </summary>
internal sealed class LossSignal(string connectionString) : IAsyncDisposable
{
    public const string Meaning = "A host that waits to start has more of the ledger than the database. Its log says what is missing.";

    private const string Key = "hashtextextended('walrus database went back', 0)";

    private readonly PostgresPool _pool = PostgresPool.Acquire(connectionString);
    private DbDataSource? _sessions;
    private DbConnection? _session;

    public static async Task<bool> IsRaisedAsync(NpgsqlConnection database)
    {
        await using NpgsqlCommand command = PostgresSchema.Command(database, $"SELECT pg_try_advisory_xact_lock_shared({Key})");
        return await command.ExecuteScalarAsync() is false;
    }

    /// <summary>Call this repeatedly. Only one host holds the lock at a time, and it is lost when the database restarts.</summary>
    public async Task RaiseAsync(CancellationToken cancellationToken)
    {
        try
        {
            _session ??= await (_sessions ??= _pool.CreateSessions()).OpenConnectionAsync(cancellationToken);
            await using NpgsqlCommand command = PostgresSchema.Command((NpgsqlConnection)_session, $"SELECT pg_try_advisory_lock({Key})");
            await command.ExecuteScalarAsync(cancellationToken);
        }
        catch (Exception ex) when (ex is NpgsqlException or SocketException)
        {
            // The next call connects again. The host's next query reports a lasting outage.
            await LowerAsync();
        }
    }

    public async Task LowerAsync()
    {
        if (_session is not null)
            await _session.DisposeAsync();
        _session = null;
    }

    public async ValueTask DisposeAsync()
    {
        await LowerAsync();
        _sessions?.Dispose();
        _pool.Dispose();
    }
}

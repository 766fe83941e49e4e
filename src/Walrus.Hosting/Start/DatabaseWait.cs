using System.Net.Sockets;
using Microsoft.Extensions.Configuration;
using Npgsql;
using Walrus.Client.Text;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Silos;
using Walrus.Storage.Postgres;

namespace Walrus.Hosting.Start;

/// <summary>
/// Makes a starting server wait for its PostgreSQL databases, which often start at the same time. It prints each reason once, and then
/// a reminder every minute.
/// </summary>
internal sealed class DatabaseWait(TimeProvider time, TextWriter console)
{
    // PostgreSQL ends the session of a process that pauses for too long in a transaction, as one with little CPU may.
    private const string IdleInTransaction = "25P03";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1), AnswerLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Reminder = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> _printed = [];
    private long _printedAt;
    private bool _hasDatabase;

    /// <summary>
    /// Lists the databases without which a server cannot start. S3's own is not among them, because the other roles work without it.
    /// </summary>
    public static string[] ListNeeded(ServerOptions options, IConfiguration configuration)
    {
        string?[] databases =
        [
            options.ClusterSecret is null ? null : options.RegistryConnection,
            options.Journal == StorageKind.Postgres ? options.PostgresConnection : null,
            .. OrleansDefaults.ListPostgresDatabases(configuration),
        ];
        return [.. databases.OfType<string>().Distinct(StringComparer.Ordinal)];
    }

    /// <summary>
    /// Returns whether a failure means that a database is not available yet, as opposed to one that rejects this server. A timeout may
    /// also come from a healthy database, if this process has little CPU.
    /// </summary>
    public static bool IsOutage(Exception? failure) => failure switch
    {
        null or HttpRequestException => false,
        PostgresException answer when PostgresSignIn.IsRefusal(answer) => false,
        PostgresException { SqlState: var state } => state.StartsWith("08", StringComparison.Ordinal) || state
            is PostgresErrorCodes.CannotConnectNow or PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown
            or PostgresErrorCodes.TooManyConnections or PostgresErrorCodes.InvalidCatalogName or IdleInTransaction
            or PostgresErrorCodes.ReadOnlySqlTransaction,
        NpgsqlException { InnerException: SocketException or IOException or TimeoutException } => true,
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } => true,
        AggregateException several => several.InnerExceptions.Any(IsOutage),
        _ => IsOutage(failure.InnerException),
    };

    /// <summary>Returns when no database has an outage. A database that rejects this server ends the wait too.</summary>
    public async Task UntilAvailableAsync(IEnumerable<string> databases, CancellationToken cancellationToken)
    {
        foreach (string database in databases)
        {
            _hasDatabase = true;
            while (await FindOutageAsync(database, cancellationToken) is { } outage)
            {
                await PrintAsync(outage);
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }

    /// <summary>Returns whether a start has failed because a database went away after it had answered.</summary>
    public bool Explains(Exception failure) => _hasDatabase && IsOutage(failure);

    /// <summary>Reports such a failure, and pauses before the next start. A cancellation only ends the pause.</summary>
    public async Task PauseAfterAsync(Exception failure, CancellationToken cancellationToken)
    {
        await PrintAsync($"{ServerFailure.Explain(failure)} The server starts again when the database answers.");
        await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<string?> FindOutageAsync(string database, CancellationToken cancellationToken)
    {
        PostgresPool? pool = null;
        try
        {
            pool = PostgresPool.Acquire(database, prepares: false);
            return await pool.QueryAsync(static _ => Task.FromResult<string?>(null), AnswerLimit, time, cancellationToken);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            // The start meets any other failure again, and reports it together with the setting that it concerns.
            return pool is not null && IsOutage(ex) ? $"Waiting for PostgreSQL at {pool.Server}: {Describe(pool, ex)}".Visible() : null;
        }
        finally
        {
            pool?.Dispose();
        }
    }

    private static string Describe(PostgresPool pool, Exception outage) => outage.GetBaseException() switch
    {
        TimeoutException => "It does not respond.",
        EndOfStreamException => "It has closed the connection.",
        var cause => pool.Explain(cause),
    };

    private async Task PrintAsync(string line)
    {
        if (!_printed.Add(line) && time.GetElapsedTime(_printedAt) < Reminder)
            return;
        _printedAt = time.GetTimestamp();
        await console.WriteLineAsync(line);
    }
}

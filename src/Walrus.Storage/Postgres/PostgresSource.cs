using System.Data.Common;
using Npgsql;
using Walrus.Storage.Postgres.Failover;

namespace Walrus.Storage.Postgres;

/// <summary>
/// The one way to open a session with a database. It has a data source for each host, and a <see cref="PrimaryWatch"/> says which one to
/// use. Each session gets the <see cref="PostgresSettings"/>, and is used only if it has reached the primary.
/// </summary>
internal sealed class PostgresSource : DbDataSource
{
    private readonly PrimaryWatch _watch;
    private readonly NpgsqlDataSource[] _hosts;

    public PostgresSource(NpgsqlConnectionStringBuilder settings, PrimaryWatch watch)
    {
        _watch = watch;
        _hosts = [.. PostgresHosts.Split(settings).Select((name, host) => Build(PostgresSignIn.CreateBuilder(settings, name), host))];
        watch.Cutting += CloseIdle;
    }

    public override string ConnectionString => _hosts[0].ConnectionString;

    /// <exception cref="NpgsqlException">No host is the primary, or the connection fails.</exception>
    public new NpgsqlConnection OpenConnection() => FindPrimary().OpenConnection();

    /// <summary>Starts again if the primary is replaced meanwhile. Connecting to a dead host would only end with the timeout.</summary>
    /// <exception cref="NpgsqlException">No host is the primary, or the connection fails.</exception>
    public new async ValueTask<NpgsqlConnection> OpenConnectionAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            (int host, Task replaced) = await _watch.FindAsync(cancellationToken);
            Task<NpgsqlConnection> opening = _hosts[host].OpenConnectionAsync(cancellationToken).AsTask();
            if (opening.IsCompleted || await Task.WhenAny(opening, replaced) == opening)
                return await opening;
            _ = DiscardAsync(opening);
        }
    }

    /// <summary>Closes the pooled connections. If a name or a proxy now leads to another server, the next ones go there.</summary>
    public void Reconnect() => Array.ForEach(_hosts, static host => host.Clear());

    protected override DbConnection CreateDbConnection() => FindPrimary().CreateConnection();

    protected override async ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken = default) =>
        await OpenConnectionAsync(cancellationToken);

    protected override void Dispose(bool disposing)
    {
        _watch.Cutting -= CloseIdle;
        foreach (NpgsqlDataSource host in _hosts)
            host.Dispose();
        base.Dispose(disposing);
    }

    protected override ValueTask DisposeAsyncCore()
    {
        Dispose();
        return base.DisposeAsyncCore();
    }

    private static async Task DiscardAsync(Task<NpgsqlConnection> opening)
    {
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully)
            await (await opening).DisposeAsync();
    }

    // This blocks only until the hosts have given their first answers.
    private NpgsqlDataSource FindPrimary() => _hosts[_watch.FindAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult().Host];

    private void CloseIdle(int host) => _hosts[host].Clear();

    private NpgsqlDataSource Build(NpgsqlDataSourceBuilder builder, int host) => builder
        .UsePhysicalConnectionInitializer(
            session => BeginAsync(host, session).GetAwaiter().GetResult(), session => BeginAsync(host, session))
        .Build();

    private async Task BeginAsync(int host, NpgsqlConnection session)
    {
        await using NpgsqlCommand settings = new(PostgresSettings.Apply, session);
        await settings.ExecuteNonQueryAsync();
        if (_watch.Admit(host, session, await HostRole.ReadAsync(session, _watch.FindClaim(host))) is not { } refusal)
            return;

        // A pooler would give its connection with the wrong server to our next session, but it closes one that is left in a transaction.
        await using NpgsqlCommand spoil = new("BEGIN", session);
        await spoil.ExecuteNonQueryAsync();
        throw refusal;
    }
}

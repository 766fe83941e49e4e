using Npgsql;

namespace Walrus.Storage.Postgres.Failover;

/// <summary>
/// Asks one host for its role. It renews its session every few seconds, because only a new session shows that the server is shutting down,
/// that the password has changed, or that the host's name leads to another server.
/// </summary>
/// <param name="keepsSession">Whether a session answers several questions until it is renewed.</param>
internal sealed class HostProbe(NpgsqlConnectionStringBuilder settings, string host, bool keepsSession, TimeProvider time)
    : IAsyncDisposable
{
    public static readonly TimeSpan Renewal = TimeSpan.FromSeconds(3), AnswerLimit = TimeSpan.FromSeconds(5);

    private readonly NpgsqlDataSource _source = PostgresSignIn.CreateBuilder(settings, host).Build();
    private Session? _kept;
    private HostRole? _role;
    private Exception? _renewalFailure;
    private long _renewedAt;

    /// <summary>
    /// The old session goes on while no new one is admitted. Otherwise a primary that is full, or has another password, would seem to be
    /// gone, and one that it has replaced could be chosen.
    /// </summary>
    public async Task<HostRole> AskAsync(CancellationToken cancellationToken)
    {
        if (_kept is null || time.GetElapsedTime(_renewedAt) >= Renewal)
        {
            HostRole fresh = await RenewAsync(cancellationToken);
            (_renewedAt, _renewalFailure) = (time.GetTimestamp(), fresh.Failure);
            if (fresh.IsClosing)
                await CloseAsync();
            if (fresh.Failure is null || _kept is null)
                return fresh;
        }

        try
        {
            HostRole role = await ReadAsync(_kept, cancellationToken);
            return role.Timeline is null ? role : role with { Failure = _renewalFailure };
        }
        catch (Exception exception)
        {
            await CloseAsync();
            return new HostRole(Failure: exception);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        await _source.DisposeAsync();
    }

    private async Task<HostRole> RenewAsync(CancellationToken cancellationToken)
    {
        Session? fresh = null;
        try
        {
            fresh = new Session(await _source.OpenConnectionAsync(cancellationToken));
            HostRole role = await ReadAsync(fresh, cancellationToken);
            if (keepsSession)
                (_kept, fresh) = (fresh, _kept);
            return role;
        }
        catch (Exception exception)
        {
            return new HostRole(Failure: exception);
        }
        finally
        {
            if (fresh is not null)
                await fresh.DisposeAsync();
        }
    }

    private async Task<HostRole> ReadAsync(Session session, CancellationToken cancellationToken) =>
        _role = await session.AskAsync(_role).WaitAsync(AnswerLimit, time, cancellationToken);

    private async Task CloseAsync()
    {
        if (_kept is not null)
            await _kept.DisposeAsync();
        _kept = null;
    }

    private sealed class Session(NpgsqlConnection connection) : IAsyncDisposable
    {
        private readonly SessionSocket _socket = new(connection);
        private Task _asking = Task.CompletedTask;

        public Task<HostRole> AskAsync(HostRole? before)
        {
            Task<HostRole> asking = HostRole.ReadAsync(connection, before);
            _asking = asking;
            return asking;
        }

        public async ValueTask DisposeAsync()
        {
            if (!_asking.IsCompleted)
                _socket.Cut();
            await _asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await connection.DisposeAsync();
        }
    }
}

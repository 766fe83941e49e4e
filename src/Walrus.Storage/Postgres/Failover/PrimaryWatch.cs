using Npgsql;

namespace Walrus.Storage.Postgres.Failover;

/// <summary>
/// Follows the primary, whether the connection string names several hosts or one name that moves. It admits each new session, asks each
/// host for its role again and again, and cuts the sessions with a server that has been replaced or is shutting down.
/// </summary>
/// <remarks>
/// Npgsql's own failover tries the hosts in turn while a request waits, forgets a dead host after ten seconds, and takes the first host
/// that claims to be a primary. This class takes the primary with the latest timeline. Timeouts would not do either: a commit may wait for
/// a standby as long as it must, and a session that listens for notifications has no timeout.
/// The cost is a sign-in to each host every three seconds, which PostgreSQL's <c>log_connections</c> shows.
/// </remarks>
internal sealed class PrimaryWatch : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly NpgsqlConnectionStringBuilder _settings;
    private readonly TimeProvider _time;
    private readonly string[] _hosts;
    private readonly bool _needsWritable;
    private readonly long _createdAt;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guards every field below.
    private readonly Lock _lock = new();
    private readonly PrimaryChoice _choice;
    private readonly List<Session> _sessions = [];
    private readonly Dictionary<int, HostRole> _claims = [];
    private TaskCompletionSource _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isStarted, _isDisposed;

    /// <summary>Creates a watch, which connects only once somebody needs the primary.</summary>
    public PrimaryWatch(NpgsqlConnectionStringBuilder settings, TimeProvider time)
    {
        _settings = new NpgsqlConnectionStringBuilder(settings.ConnectionString) { Pooling = false, MaxAutoPrepare = 0 };
        (_time, _hosts, _createdAt) = (time, PostgresHosts.Split(settings), time.GetTimestamp());
        _needsWritable = HasChoice && settings.TargetSessionAttributes == "read-write";
        _choice = new PrimaryChoice(_hosts.Length);

        // While the only probe waits for a dead server, nobody notices that the name has moved.
        if (!HasChoice)
            _settings.Timeout = (int)HostProbe.AnswerLimit.TotalSeconds;
    }

    /// <summary>Raised with the index of a host whose sessions are about to be cut.</summary>
    public event Action<int>? Cutting;

    /// <summary>Why the primary refused the last new session, if it did so because of the user or the password.</summary>
    public PostgresException? Refusal
    {
        get
        {
            lock (_lock)
                return _choice.Roles[_choice.Primary ?? 0]?.Failure is PostgresException ex && PostgresSignIn.IsRefusal(ex) ? ex : null;
        }
    }

    private bool HasChoice => _hosts.Length > 1;

    /// <summary>Returns the host to connect to, and a task that ends when its server is replaced. Only the first calls wait.</summary>
    /// <exception cref="NpgsqlException">None of several hosts is the primary.</exception>
    public async ValueTask<(int Host, Task Replaced)> FindAsync(CancellationToken cancellationToken)
    {
        if (HasChoice)
        {
            Start();
            await _decided.Task.WaitAsync(cancellationToken);
        }

        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return (HasChoice ? _choice.Primary ?? throw ExplainAbsence() : 0, _replaced.Task);
        }
    }

    /// <summary>Returns a host's last answer as a primary, so that all sessions with that server agree on its timeline.</summary>
    public HostRole? FindClaim(int host)
    {
        lock (_lock)
            return _claims.GetValueOrDefault(host);
    }

    /// <summary>Notes a new session, so that it can be cut. Its host may lead to another server since it was last asked.</summary>
    /// <returns>Null if the session is with the primary, and otherwise the reason not to use it.</returns>
    public NpgsqlException? Admit(int host, NpgsqlConnection session, HostRole role)
    {
        Start();
        Hear(host, role);
        lock (_lock)
        {
            if (_choice.Primary != host || !_choice.IsCurrent(role))
                return Outage(Describe(role, host));
            _sessions.RemoveAll(static known => known.Socket.IsClosed);
            _sessions.Add(new Session(host, role.Server, new SessionSocket(session)));
            return null;
        }
    }

    public void Dispose()
    {
        lock (_lock)
            _isDisposed = true;
        _decided.TrySetResult();
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private void Start()
    {
        lock (_lock)
        {
            if (_isStarted || _isDisposed)
                return;
            _isStarted = true;
            CancellationToken stop = _stopping.Token;
            foreach (int host in Enumerable.Range(0, _hosts.Length))
                _ = Task.Run(() => WatchAsync(host, stop), CancellationToken.None);
        }
    }

    private async Task WatchAsync(int host, CancellationToken stop)
    {
        // The watch of a single host starts with a session that has just answered.
        if (!HasChoice)
            await PauseAsync();
        await using HostProbe probe = new(_settings, _hosts[host], keepsSession: HasChoice, _time);
        while (!stop.IsCancellationRequested)
        {
            Hear(host, await probe.AskAsync(stop));
            await PauseAsync();
        }

        async Task PauseAsync() =>
            await Task.Delay(HasChoice ? Period : HostProbe.Renewal, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Hear(int host, HostRole role)
    {
        Session[] outdated = Judge(host, _needsWritable && role.Server is { IsReadOnly: true } ? HostRole.Standby : role);
        foreach (int owner in outdated.Select(static session => session.Host).Distinct())
            Cutting?.Invoke(owner);
        Array.ForEach(outdated, static session => session.Socket.Cut());
    }

    /// <summary>Chooses the primary, and removes and returns the sessions that must end.</summary>
    private Session[] Judge(int host, HostRole role)
    {
        lock (_lock)
        {
            int? before = _choice.Primary;
            if (role.Server is not null)
                _claims[host] = role;
            _choice.Hear(host, role, _time.GetElapsedTime(_createdAt));
            if (_choice.Primary is not null || _choice.HasHeardAll)
                _decided.TrySetResult();
            Session[] outdated = [.. _sessions.Where(IsOutdated)];
            _sessions.RemoveAll(IsOutdated);
            if (outdated.Length > 0 || (before is not null && before != _choice.Primary))
            {
                _replaced.SetResult();
                _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            return outdated;
        }

        bool IsOutdated(Session session) => session.Host != _choice.Primary
            || (session.Host == host && (role.IsClosing || (_choice.IsCurrent(role) && session.Server != role.Server)));
    }

    /// <summary>If no host has let this process in, and one has refused it, returns that refusal, such as a wrong password.</summary>
    private NpgsqlException ExplainAbsence()
    {
        Exception?[] failures = [.. _choice.Roles.Select(static role => role?.Failure)];
        if (!failures.Contains(null) && failures.OfType<PostgresException>().FirstOrDefault(static ex => !ex.IsTransient) is { } refusal)
            return refusal;
        return Outage($"no host is the primary ({string.Join("; ", _choice.Roles.Select(Describe))})");
    }

    private string Describe(HostRole? role, int host) => role switch
    {
        null or { Failure: TimeoutException or { InnerException: TimeoutException } } => $"{NameOf(host)} does not respond",
        { Failure: { } failure } => $"{NameOf(host)}: {failure.GetBaseException().Message.TrimEnd('.')}",
        { Timeline: null } => $"{NameOf(host)} is a standby",
        _ => $"{NameOf(host)} has been replaced",
    };

    private string NameOf(int host) => PostgresHosts.WithPort(_hosts[host], _settings.Port);

    // The inner exception marks the failure as transient, like that of a broken connection.
    private static NpgsqlException Outage(string reason) => new(reason, new IOException(reason));

    private sealed record Session(int Host, ServerRun? Server, SessionSocket Socket);
}

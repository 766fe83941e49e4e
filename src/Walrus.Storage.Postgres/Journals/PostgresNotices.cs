using Npgsql;

namespace Walrus.Storage.Journals;

/// <summary>
/// A session that is notified of every append, from the first time that a reader waits for one.
/// While it is broken, or a notice is lost with it, those who wait look by themselves now and then. It owns its source of sessions.
/// </summary>
internal sealed class PostgresNotices : IAsyncDisposable
{
    private readonly NpgsqlDataSource _source;
    private readonly string _listen;
    private readonly AppendSignal _appended;
    private readonly PostgresJournalOptions _options;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lazy<Task> _listening;

    // Any role may send a notice, so records count only from a session of this role. Only the listening loop uses these.
    private int _sender;
    private (int Process, bool IsTrusted) _checked;

    public PostgresNotices(NpgsqlDataSource source, string listen, AppendSignal appended, PostgresJournalOptions options)
    {
        (_source, _listen, _appended, _options) = (source, listen, appended, options);
        _listening = new Lazy<Task>(() => Task.Run(ListenAsync));
    }

    /// <summary>The records that came with notices.</summary>
    public AnnouncedRecords Records { get; } = new();

    /// <summary>Whether a notice brings the record at this position before <paramref name="query"/> completes.</summary>
    public async Task<bool> BringsAsync(long position, Task query)
    {
        for (Task next = _appended.Next; !Records.Has(position); next = _appended.Next)
        {
            if (query.IsCompleted)
                return false;
            await Task.WhenAny(next, query);
        }

        return true;
    }

    /// <summary>Completes when <paramref name="appended"/> does, or when it is time to look.</summary>
    public async Task WaitAsync(Task appended, CancellationToken cancellationToken)
    {
        _ = _listening.Value;
        using CancellationTokenSource done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(appended, Task.Delay(_options.PollInterval, _options.Time, done.Token));
        await done.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        if (_listening.IsValueCreated)
            await _listening.Value;
        _stopping.Dispose();
        await _source.DisposeAsync();
    }

    private async Task ListenAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await using NpgsqlConnection session = await _source.OpenConnectionAsync(_stopping.Token);
                session.Notification += (_, notice) => Hear(notice);
#pragma warning disable CA2100 // Nothing in the text but the schema's name, which is checked to be letters, digits and underscores.
                await using NpgsqlCommand listen = new(_listen, session);
#pragma warning restore CA2100
                await listen.ExecuteNonQueryAsync(_stopping.Token);
                // What was appended before the session listened.
                _appended.Set();
                while (true)
                {
                    await session.WaitAsync(_stopping.Token);
                    await CheckSenderAsync(session);
                }
            }
            catch (NpgsqlException)
            {
                // The next session may reach a server with another history.
                Records.Clear();
                (_sender, _checked) = (0, default);
                // Waiting readers poll until then, and report the error if that fails too.
                await Task.Delay(
                    _options.PollInterval, _options.Time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private void Hear(NpgsqlNotificationEventArgs notice)
    {
        _sender = notice.PID;
        if (_checked == (notice.PID, true))
            Records.Add(notice.Payload);
        _appended.Set();
    }

    private async Task CheckSenderAsync(NpgsqlConnection session)
    {
        int sender = _sender;
        if (sender == _checked.Process)
            return;
        await using NpgsqlCommand check = PostgresSchema.Command(session, PostgresSchema.HasOwnRole, sender);
        _checked = (sender, await check.ExecuteScalarAsync(_stopping.Token) is true);
    }
}

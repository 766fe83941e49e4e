using Npgsql;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Postgres.Journals;

/// <summary>
/// Listens for append notifications, starting when a reader first waits for one. If the session is broken or a notification is lost,
/// waiting readers fall back to polling. This class owns its data source.
/// </summary>
internal sealed class PostgresNotices : IAsyncDisposable
{
    private readonly PostgresSource _source;
    private readonly string _listen;
    private readonly AppendSignal _appended;
    private readonly PostgresJournalOptions _options;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lazy<Task> _listening;

    // Any role can send a notification, so only records from sessions with our role are trusted. These fields cache that check, and
    // are used only by the listener loop.
    private int _sender;
    private (int Process, bool IsTrusted) _checked;

    public PostgresNotices(PostgresSource source, string listen, AppendSignal appended, PostgresJournalOptions options)
    {
        (_source, _listen, _appended, _options) = (source, listen, appended, options);
        _listening = new Lazy<Task>(() => Task.Run(ListenAsync));
    }

    /// <summary>The records that arrived in notifications.</summary>
    public AnnouncedRecords Records { get; } = new();

    /// <summary>Returns whether a notification delivers the record at this position before <paramref name="query"/> completes.</summary>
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

    /// <summary>Completes when <paramref name="appended"/> completes or the poll interval elapses.</summary>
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
#pragma warning disable CA2100 // The only interpolated value is the schema name, which is validated.
                await using NpgsqlCommand listen = new(_listen, session);
#pragma warning restore CA2100
                await listen.ExecuteNonQueryAsync(_stopping.Token);
                // Wake the readers, in case records were appended before the session started listening.
                _appended.Set();
                while (true)
                {
                    await session.WaitAsync(_stopping.Token);
                    await CheckSenderAsync(session);
                }
            }
            catch (NpgsqlException)
            {
                // The next session may connect to a server with a different history.
                Records.Clear();
                (_sender, _checked) = (0, default);
                // Until the session reconnects, waiting readers poll, and report the error if polling fails too.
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
        _options.Remarks?.Hear(AnnouncedRecords.RemarkOf(notice.Payload));
        Records.Add(_checked == (notice.PID, true) ? notice.Payload : "");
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

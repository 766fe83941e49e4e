using System.Data.Common;

namespace Walrus.S3.Catalog;

internal sealed class SilentDatabaseException() : DbException("It is not responding.");

/// <summary>
/// Distinguishes an unresponsive database from a busy one. Transactions have no short timeout, because they may wait a long time for the
/// write lock or a standby. Instead, a trivial query probes the database while they wait, and they fail within five seconds if it gets no
/// response.
/// </summary>
internal sealed class SilenceMonitor(ISqlEngine engine, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1), Timeout = TimeSpan.FromSeconds(3.5);

    private readonly Lock _lock = new();
    private Task<bool> _probe = Task.FromResult(true);
    private volatile bool _isSilent;

    /// <summary>Throws while the database is unresponsive, so that new work does not use up connections.</summary>
    public async ValueTask RequireAnswerAsync()
    {
        if (_isSilent && !await ProbeAsync())
            throw new SilentDatabaseException();
    }

    /// <summary>
    /// Waits for the work and propagates its exception. If the database is unresponsive, the work is abandoned to its own timeouts.
    /// </summary>
    public async Task WaitAsync(Task work)
    {
        while (engine.IsRemote && !work.IsCompleted)
        {
            await work.WaitAsync(Period, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (work.IsCompleted)
                break;

            Task<bool> probe = ProbeAsync();
            if (await Task.WhenAny(work, probe) == probe && !await probe)
                throw new SilentDatabaseException();
        }

        await work;
    }

    private Task<bool> ProbeAsync()
    {
        lock (_lock)
            return _probe.IsCompleted ? _probe = Task.Run(PingAsync) : _probe;
    }

    /// <summary>
    /// Returns whether the database responds. An error counts as a response, because the transactions will get their own errors.
    /// </summary>
    private async Task<bool> PingAsync()
    {
        Task ping = SelectOneAsync();
        await ping.WaitAsync(Timeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _isSilent = !ping.IsCompleted;
        return !_isSilent;
    }

    private async Task SelectOneAsync()
    {
        await using SqlSession db = await engine.BeginAsync(SessionKind.OneQuery);
        await db.NumberAsync("SELECT 1");
    }
}

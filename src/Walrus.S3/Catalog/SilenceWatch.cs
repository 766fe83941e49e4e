using System.Data.Common;

namespace Walrus.S3.Catalog;

internal sealed class SilentDatabaseException() : DbException("It is not responding.");

/// <summary>
/// Tells a silent database from a busy one. A transaction may wait long for the write lock or a standby, so it has no short timeout.
/// Instead, a trivial query checks on the database while transactions wait, and they fail within five seconds if it gets no answer.
/// </summary>
internal sealed class SilenceWatch(ISqlEngine engine, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1), Timeout = TimeSpan.FromSeconds(3.5);

    private readonly Lock _lock = new();
    private Task<bool> _probe = Task.FromResult(true);
    private volatile bool _isSilent;

    /// <summary>Keeps new work from taking connections while the database is silent.</summary>
    public async ValueTask RequireAnswerAsync()
    {
        if (_isSilent && !await ProbeAsync())
            throw new SilentDatabaseException();
    }

    /// <summary>Waits for the work and passes on its failure. If the database is silent, the work is left to its own timeouts.</summary>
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

    /// <summary>An error is an answer too: the transactions will get their own.</summary>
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

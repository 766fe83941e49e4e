using Microsoft.Extensions.Logging;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>The failure, if any, that currently stalls one part of the ledger.</summary>
/// <param name="part">The name of the part, worded as the subject of a sentence.</param>
/// <param name="log">Logs the failure. All parts share it, because they often stall for the same reason.</param>
internal sealed class LedgerCondition(string part, TroubleLog log)
{
    private volatile string? _trouble;

    /// <summary>A one-sentence description of the failure, or null if there is none.</summary>
    public string? Trouble => _trouble;

    /// <summary>Records the failure that stalls this part.</summary>
    /// <param name="cause">The failure, whose message callers may see.</param>
    /// <param name="lastCall">
    /// The failure of the call that revealed it. Only the log gets this, because it may name hosts, or quote <see cref="Trouble"/> itself.
    /// </param>
    public void Fail(Exception cause, Exception? lastCall = null)
    {
        string trouble = $"{part} waits: {cause.Message}";
        _trouble = trouble;
        string detail = lastCall is null ? "" : $" The last call failed with {lastCall.GetType().Name}: {lastCall.Message}";
        log.Begin(part, (lastCall ?? cause).GetType(), trouble + detail);
    }

    /// <summary>Records that this part is working.</summary>
    public void Clear()
    {
        if (_trouble is null)
            return;
        _trouble = null;
        log.End(part, isOver: true);
    }

    /// <summary>Clears the failure because this process is no longer responsible for this part.</summary>
    public void Leave()
    {
        _trouble = null;
        log.End(part, isOver: false);
    }
}

/// <summary>Logs once when a failure begins and once when it ends, no matter how often it occurs or how many parts it affects.</summary>
internal sealed partial class TroubleLog(ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _waiting = [];
    private readonly HashSet<Type> _causes = [];

    /// <summary>Records that a part is stalled. Each new exception type is logged as a separate failure.</summary>
    public void Begin(string part, Type cause, string trouble)
    {
        lock (_lock)
        {
            _waiting.Add(part);
            if (!_causes.Add(cause))
                return;
        }

        Log.Begins(logger, trouble);
    }

    /// <summary>Records that a part is no longer stalled, either because it has recovered or because it has nothing to do.</summary>
    public void End(string part, bool isOver)
    {
        lock (_lock)
        {
            if (!_waiting.Remove(part) || _waiting.Count > 0)
                return;
            _causes.Clear();
        }

        if (isOver)
            Log.IsOver(logger, part);
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "{Trouble}")]
        public static partial void Begins(ILogger logger, string trouble);

        [LoggerMessage(2, LogLevel.Warning, "{Part} has recovered.")]
        public static partial void IsOver(ILogger logger, string part);
    }
}

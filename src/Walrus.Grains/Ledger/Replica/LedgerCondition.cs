using Microsoft.Extensions.Logging;

namespace Walrus.Grains.Ledger;

/// <summary>The failure, if any, that currently stalls one part of the ledger.</summary>
/// <param name="part">Which part, as the subject of a sentence.</param>
/// <param name="log">Logs the failure. All parts share it, because they often stall for the same reason.</param>
internal sealed class LedgerCondition(string part, TroubleLog log)
{
    private volatile string? _trouble;

    /// <summary>The trouble in one sentence; null while there is none.</summary>
    public string? Trouble => _trouble;

    /// <summary>Records the failure that stalls this part.</summary>
    public void Fail(Exception cause)
    {
        string trouble = $"{part} waits: {cause.Message}";
        _trouble = trouble;
        log.Begin(part, cause.GetType(), trouble);
    }

    /// <summary>It works.</summary>
    public void Clear()
    {
        if (_trouble is null)
            return;
        _trouble = null;
        log.End(part, isOver: true);
    }

    /// <summary>It is no longer the business of this process.</summary>
    public void Leave()
    {
        _trouble = null;
        log.End(part, isOver: false);
    }
}

/// <summary>
/// Writes one line when trouble begins and one when it is over, however often and by however many parts it is met in between.
/// </summary>
internal sealed partial class TroubleLog(ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _waiting = [];
    private readonly HashSet<Type> _causes = [];

    /// <summary>A part waits. Another kind of cause is another trouble.</summary>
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

    /// <summary>A part has stopped waiting, because the trouble is over or because it has nothing to do.</summary>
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

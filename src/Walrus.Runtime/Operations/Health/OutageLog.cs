using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Walrus.Runtime.Operations.Health;

/// <summary>
/// Logs why a peer fails its probes, once for each outage. The level is Information, because the status and the health checks already
/// report the outage itself. Thread-safe.
/// </summary>
internal sealed partial class OutageLog(ILogger logger)
{
    private readonly ConcurrentDictionary<string, bool> _failing = new();

    public void Failed(string peer, Exception cause)
    {
        if (_failing.TryAdd(peer, true))
            LogFailed(logger, peer, cause);
    }

    public void Answered(string peer)
    {
        if (_failing.TryRemove(peer, out _))
            LogAnswered(logger, peer);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The probe of {Peer} failed. Later failures are not logged until it responds.")]
    private static partial void LogFailed(ILogger logger, string peer, Exception cause);

    [LoggerMessage(Level = LogLevel.Information, Message = "The probe of {Peer} succeeds again.")]
    private static partial void LogAnswered(ILogger logger, string peer);
}

using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Evm.Chains;

namespace Walrus.Gateway.Keeper.Watching;

/// <summary>Logs the stack traces of exceptions that the keeper catches so that it can continue with other work.</summary>
internal sealed partial class FailureLog(ILogger<FailureLog> logger)
{
    // Failed work is retried every few seconds, so each stack trace is logged once.
    private readonly ConcurrentDictionary<string, bool> _logged = new();

    /// <summary>Records a failure and returns the message to show in <c>/health</c>.</summary>
    public string Record(string work, Exception failure)
    {
        // A chain failure is fully described by its message, and its inner exceptions may contain the provider's secret URL.
        if (failure is not ChainException && _logged.TryAdd($"{failure.GetType()}{failure.StackTrace}", true))
            LogFailed(work, failure);
        return $"{work}: {failure.Message}";
    }

    [LoggerMessage(1, LogLevel.Information, "{Work}: the keeper will try again.")]
    private partial void LogFailed(string work, Exception failure);
}

using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Network.Support.Runtime.Replication;

/// <summary>Captures the warnings that a replica logs.</summary>
internal sealed class Warnings : ILogger<LedgerReplica>
{
    private readonly ConcurrentQueue<string> _lines = new();

    public IReadOnlyCollection<string> Lines => _lines;

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (logLevel >= LogLevel.Warning)
            _lines.Enqueue(formatter(state, exception));
    }
}

using Microsoft.Extensions.Logging;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Network.Tests.Runtime.Operations;

public sealed class OutageLogTests
{
    [Fact]
    public void The_cause_is_logged_once_for_each_outage_of_each_peer()
    {
        Causes logged = [];
        OutageLog log = new(logged);
        log.Answered("a");
        log.Failed("a", new IOException("refused"));
        log.Failed("a", new IOException("refused again"));
        log.Failed("b", new IOException("silent"));
        log.Answered("a");
        log.Answered("a");
        log.Failed("a", new IOException("reset"));
        Assert.Equal(["refused", "silent", "The probe of a succeeds again.", "reset"], logged);
    }

    private sealed class Causes : List<string>, ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(exception?.Message ?? formatter(state, exception));
    }
}

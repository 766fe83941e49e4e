using Microsoft.Extensions.Logging;

namespace Walrus.Testing;

/// <summary>Passes a network's log entries to the test, one at a time, until the network has been disposed.</summary>
internal sealed class TestLog(Action<string>? write)
{
    private readonly Lock _lock = new();
    private Action<string>? _write = write;

    /// <summary>Sends a silo's warnings to the test, and also what Walrus logs as information.</summary>
    public void Attach(ILoggingBuilder logging, int silo)
    {
        if (_write is null)
            return;
        logging.AddProvider(new Provider(this, silo)).AddFilter<Provider>(nameof(Walrus), LogLevel.Information);
        // Every silo starts with advice on the garbage collector, which does not concern a test.
        logging.AddFilter<Provider>("Orleans.Runtime.Silo", LogLevel.Error);
    }

    /// <summary>Ends the output, because test frameworks throw if a test writes after its end.</summary>
    public void Close()
    {
        lock (_lock)
            _write = null;
    }

    public void Write(string entry)
    {
        lock (_lock)
        {
            try
            {
                _write?.Invoke(entry);
            }
            // A shared network outlives the test whose output it was given, and must keep working.
            catch (Exception exception)
            {
                Console.Error.WriteLine($"{entry}{Environment.NewLine}The option Log did not take this entry: {exception.Message}");
            }
        }
    }

    private sealed class Provider(TestLog log, int silo) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => new Logger(log, $"silo {silo} {categoryName}");

        public void Dispose() { }
    }

    private sealed class Logger(TestLog log, string source) : ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            log.Write($"{logLevel} {source}: {formatter(state, exception)}{Environment.NewLine}{exception}".TrimEnd());
    }
}

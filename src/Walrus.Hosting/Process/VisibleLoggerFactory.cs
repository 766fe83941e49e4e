using Microsoft.Extensions.Logging;
using Walrus.Client.Text;

namespace Walrus.Hosting.Process;

/// <summary>
/// Escapes control characters in everything that the server logs. Messages quote names, keys and errors that others have chosen, and a
/// terminal would obey the escape sequences in them. Line breaks and tabs stay, because the console indents further lines.
/// </summary>
internal sealed class VisibleLoggerFactory(LoggerFactory inner) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => new VisibleLogger(inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose() => inner.Dispose();

    private static string Escape(string text) => text.Visible() == text
        ? text
        : string.Join(Environment.NewLine, text.ReplaceLineEndings("\n").Split('\n').Select(EscapeLine));

    private static string EscapeLine(string line) => string.Join('\t', line.Split('\t').Select(VisibleText.Visible));

    private sealed class VisibleLogger(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (inner.IsEnabled(logLevel))
                inner.Log(logLevel, eventId, state, Disarm(exception), (values, _) => Escape(formatter(values, exception)));
        }

        // Only a harmful exception is replaced, because a collector also wants its type.
        private static Exception? Disarm(Exception? exception) =>
            exception?.ToString() is { } text && Escape(text) != text.ReplaceLineEndings()
                ? new EscapedException(Escape(text))
                : exception;
    }

    private sealed class EscapedException(string text) : Exception(text)
    {
        public override string ToString() => Message;
    }
}

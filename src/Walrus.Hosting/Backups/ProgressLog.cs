using System.Globalization;

namespace Walrus.Hosting.Backups;

/// <summary>
/// Prints the latest progress report every few seconds, so that even a step without measurable progress shows that it is running. Each
/// report also checks for cancellation.
/// </summary>
internal sealed class ProgressLog : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    private readonly TextWriter _output;
    private readonly ITimer _timer;
    private volatile FormattableString? _latest;

    public ProgressLog(TextWriter output, TimeProvider time)
    {
        _output = TextWriter.Synchronized(output);
        long started = time.GetTimestamp();
        _timer = time.CreateTimer(_ => Print(time.GetElapsedTime(started)), state: null, Period, Period);
    }

    public void Report(FormattableString line, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _latest = line;
    }

    /// <summary>Prints no progress until the next report, so that a question stays the last line.</summary>
    public void Pause() => _latest = null;

    public void Tell(string text) => _output.WriteLine(text);

    public void Warn(string text) => _output.WriteLine($"Warning: {text}");

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void Print(TimeSpan elapsed)
    {
        if (_latest is { } line)
            _output.WriteLine($"{line.ToString(CultureInfo.InvariantCulture)} ({(long)elapsed.TotalSeconds} s)");
    }
}

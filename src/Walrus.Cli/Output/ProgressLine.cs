using System.Globalization;
using Walrus.Client.Text;

namespace Walrus.Cli.Output;

/// <summary>
/// Shows the progress of a long operation on one terminal line, and erases the line when the operation ends. Multiple threads may report
/// progress concurrently.
/// </summary>
internal sealed class ProgressLine : IProgress<long>, IDisposable
{
    private const int MaxWidth = 79;
    // No progress is shown for work that finishes within this time.
    private static readonly TimeSpan InitialDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly TextWriter _terminal;
    private readonly TimeProvider _clock;
    private readonly string _label;
    private readonly long _total;
    private readonly bool _isUpload;
    private readonly Func<long, string> _amount;
    private readonly long _start;
    private readonly Lock _writing = new();
    private long _furthest;
    private TimeSpan _next = InitialDelay;
    private int _width;

    private ProgressLine(
        TextWriter terminal, TimeProvider clock, string label, long total, bool isUpload, Func<long, string>? amount = null)
    {
        _terminal = terminal;
        _clock = clock;
        _start = clock.GetTimestamp();
        _label = label;
        _total = total;
        _isUpload = isUpload;
        _amount = amount ?? (static bytes => HumanText.Size(bytes));
    }

    /// <summary>Starts a progress line, or returns null if standard error is not a terminal.</summary>
    public static ProgressLine? Start(CommandConsole console, string label, long total) =>
        console.ErrorIsTerminal ? new ProgressLine(console.Error, console.Clock, label, total, isUpload: false) : null;

    /// <summary>Starts a progress line that counts items instead of bytes.</summary>
    public static ProgressLine? StartCount(CommandConsole console, string label, long total, string thing) =>
        console.ErrorIsTerminal
            ? new ProgressLine(console.Error, console.Clock, label, total, isUpload: false, count => HumanText.Count(count, thing))
            : null;

    /// <summary>
    /// Starts a progress line for an upload. After the last byte is sent, the storage nodes still have to confirm the blob.
    /// </summary>
    public static ProgressLine? StartUpload(CommandConsole console, string label, long total) =>
        console.ErrorIsTerminal ? new ProgressLine(console.Error, console.Clock, label, total, isUpload: true) : null;

    /// <inheritdoc/>
    public void Report(long value)
    {
        lock (_writing)
        {
            _furthest = Math.Max(_furthest, value);
            TimeSpan elapsed = _clock.GetElapsedTime(_start);
            // Once the line is visible, always show the final update, regardless of the interval.
            if (elapsed < _next && !(_furthest >= _total && (_width > 0 || _isUpload)))
                return;
            _next = elapsed + Interval;
            Show(Describe(elapsed));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_writing)
        {
            if (_width > 0)
                _terminal.Write($"\r{new string(' ', _width)}\r");
            _width = 0;
        }
    }

    /// <summary>Shows text truncated to fit a narrow terminal, because a line that wraps cannot be erased.</summary>
    private void Show(string rest)
    {
        int room = Math.Max(0, MaxWidth - rest.Length);
        string text = (_label.Length <= room ? _label : $"{_label[..Math.Max(0, room - 1)]}…") + rest;
        _terminal.Write($"\r{text.PadRight(_width)}");
        _width = text.Length;
    }

    private string Describe(TimeSpan elapsed)
    {
        string total = _amount(_total);
        if (_furthest >= _total)
            return _isUpload ? $": {total} sent, waiting for confirmations" : $": 100 % of {total}, finishing";
        double share = (double)_furthest / _total;
        string left = share > 0 ? $", {(elapsed / share - elapsed).TotalSeconds.ToString("F0", CultureInfo.InvariantCulture)} s left" : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $": {100 * share:F0} % of {total}{(_isUpload ? " sent" : "")}, {_amount((long)(_furthest / elapsed.TotalSeconds))}/s{left}");
    }
}

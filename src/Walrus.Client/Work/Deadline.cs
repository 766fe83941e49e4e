namespace Walrus.Client.Work;

/// <summary>A timeout that restarts whenever there is progress, so that a slow peer is not treated as down.</summary>
internal sealed class Deadline : IDisposable
{
    /// <summary>
    /// The maximum total wait, as a multiple of the timeout. Without this limit, very slow progress could block a caller forever.
    /// </summary>
    public const int MaxTimeouts = 6;

    private readonly CancellationTokenSource _passed = new();
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly Progress? _progress;
    private readonly long _start;
    private readonly ITimer _timer;

    /// <summary>Starts the deadline. If <paramref name="progress"/> is null, it is a plain timeout.</summary>
    public Deadline(TimeSpan timeout, TimeProvider time, Progress? progress)
    {
        (_timeout, _time, _progress, _start) = (timeout, time, progress, time.GetTimestamp());
        _timer = time.CreateTimer(static self => ((Deadline)self!).Check(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(timeout, Timeout.InfiniteTimeSpan);
    }

    public CancellationToken Token => _passed.Token;

    // The token source has no timer, so it need not be disposed. Disposing it would race with the timer callback.
    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        TimeSpan left = _progress?.TimeLeftOf(_timeout) ?? TimeSpan.Zero, limit = MaxTimeouts * _timeout - _time.GetElapsedTime(_start);
        if (left > TimeSpan.Zero && limit > TimeSpan.Zero)
            _timer.Change(left < limit ? left : limit, Timeout.InfiniteTimeSpan);
        else
            _passed.Cancel();
    }
}

/// <summary>Records the time of the latest progress. This class is thread-safe.</summary>
internal sealed class Progress(TimeProvider time)
{
    private const long Never = long.MinValue;

    private long _latest = Never;

    public void Record() => Volatile.Write(ref _latest, time.GetTimestamp());

    /// <summary>
    /// Returns the time remaining of a timeout that started at the latest progress. Zero or less means that it has expired.
    /// </summary>
    public TimeSpan TimeLeftOf(TimeSpan timeout) =>
        Volatile.Read(ref _latest) is not Never and var latest ? timeout - time.GetElapsedTime(latest) : TimeSpan.Zero;
}

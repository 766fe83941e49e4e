namespace Walrus.Client.Work;

/// <summary>A time limit that follows progress: it counts from the latest sign of life, since whoever is slow is not down.</summary>
internal sealed class Deadline : IDisposable
{
    /// <summary>The deadline passes after this many timeouts in any case. Otherwise a trickle could hold a caller for ever.</summary>
    public const int MaxTimeouts = 6;

    private readonly CancellationTokenSource _passed = new();
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly Progress? _progress;
    private readonly long _start;
    private readonly ITimer _timer;

    /// <summary>Without <paramref name="progress"/>, it is a plain timeout.</summary>
    public Deadline(TimeSpan timeout, TimeProvider time, Progress? progress)
    {
        (_timeout, _time, _progress, _start) = (timeout, time, progress, time.GetTimestamp());
        _timer = time.CreateTimer(static self => ((Deadline)self!).Check(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(timeout, Timeout.InfiniteTimeSpan);
    }

    public CancellationToken Token => _passed.Token;

    // The source has no timer of its own, so it needs no disposal, which would race with the timer's call.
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

/// <summary>When something last moved on. Safe for concurrent use.</summary>
internal sealed class Progress(TimeProvider time)
{
    private const long Never = long.MinValue;

    private long _latest = Never;

    public void Note() => Volatile.Write(ref _latest, time.GetTimestamp());

    /// <summary>What is left of a timeout that began with the latest progress; zero or less if nothing is.</summary>
    public TimeSpan TimeLeftOf(TimeSpan timeout) =>
        Volatile.Read(ref _latest) is not Never and var latest ? timeout - time.GetElapsedTime(latest) : TimeSpan.Zero;
}

namespace Walrus.Client.Work;

/// <summary>Exponential backoff with a maximum delay.</summary>
internal sealed class Backoff(TimeSpan first, TimeSpan max, TimeProvider time)
{
    private int _doublings;

    /// <summary>Resets the delay to its initial value.</summary>
    public void Reset() => _doublings = 0;

    /// <summary>Waits, and doubles the next delay.</summary>
    public Task PauseAsync(CancellationToken cancellationToken)
    {
        TimeSpan pause = TimeSpan.FromTicks((long)Math.Min(Math.ScaleB(first.Ticks, _doublings), max.Ticks));
        if (pause < max)
            _doublings++;
        return Task.Delay(pause, time, cancellationToken);
    }
}

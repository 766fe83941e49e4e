namespace Walrus.Client.Work;

/// <summary>Pauses that double up to a limit.</summary>
internal sealed class Backoff(TimeSpan first, TimeSpan max, TimeProvider time)
{
    private int _doublings;

    /// <summary>Starts over with the first pause.</summary>
    public void Reset() => _doublings = 0;

    /// <summary>Waits, and doubles the next pause.</summary>
    public Task PauseAsync(CancellationToken cancellationToken)
    {
        TimeSpan pause = TimeSpan.FromTicks((long)Math.Min(Math.ScaleB(first.Ticks, _doublings), max.Ticks));
        if (pause < max)
            _doublings++;
        return Task.Delay(pause, time, cancellationToken);
    }
}

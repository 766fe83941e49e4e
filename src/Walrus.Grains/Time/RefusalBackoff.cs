namespace Walrus.Grains.Time;

/// <summary>
/// Holds back a step that the ledger has refused. An aborted transaction makes a block, and a block wakes its sender, so a driver that
/// retried whenever the ledger moved would never rest. Not thread-safe.
/// </summary>
/// <typeparam name="TStep">Identifies a step. Another step does not wait, and neither does one after the clock was advanced.</typeparam>
internal sealed class RefusalBackoff<TStep>(NetworkClock clock, TimeSpan first, TimeSpan max) where TStep : struct
{
    private (TStep Step, TimeSpan ClockOffset)? _attempt;
    private long _refusedAt;
    private TimeSpan _pause;

    /// <summary>Call it before each attempt. Returns how long the step must still wait by the machine's clock, or null.</summary>
    public TimeSpan? FindWait(TStep step)
    {
        (TStep, TimeSpan) attempt = (step, clock.Offset);
        if (!attempt.Equals(_attempt))
            (_attempt, _pause) = (attempt, TimeSpan.Zero);
        if (_pause == TimeSpan.Zero)
            return null;
        TimeSpan left = _pause - clock.Underlying.GetElapsedTime(_refusedAt);
        // Timers round down to milliseconds.
        return left.TotalMilliseconds >= 1 ? left : null;
    }

    /// <summary>Notes that the last attempt was refused. The pause doubles each time.</summary>
    public void NoteRefusal()
    {
        _refusedAt = clock.Underlying.GetTimestamp();
        _pause = TimeSpan.FromTicks(Math.Clamp(2 * _pause.Ticks, first.Ticks, max.Ticks));
    }
}

namespace Walrus.Runtime.Operations.Time;

/// <summary>
/// Delays the retry of a step that the ledger has rejected. An aborted transaction produces a block, and a block wakes the sender, so a
/// driver that retried on every block would loop forever. This class is not thread-safe.
/// </summary>
/// <typeparam name="TStep">Identifies a step. The backoff is reset when the step changes or the clock is advanced.</typeparam>
internal sealed class RefusalBackoff<TStep>(NetworkClock clock, TimeSpan first, TimeSpan max) where TStep : struct
{
    private (TStep Step, TimeSpan ClockOffset)? _attempt;
    private long _refusedAt;
    private TimeSpan _pause;

    /// <summary>
    /// Returns the step's remaining delay on the machine's clock, or null if it can run now. Call it before each attempt.
    /// </summary>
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

    /// <summary>Records that the last attempt was rejected. The delay doubles each time.</summary>
    public void RecordRefusal()
    {
        _refusedAt = clock.Underlying.GetTimestamp();
        _pause = TimeSpan.FromTicks(Math.Clamp(2 * _pause.Ticks, first.Ticks, max.Ticks));
    }
}

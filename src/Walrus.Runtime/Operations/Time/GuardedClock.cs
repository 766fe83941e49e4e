namespace Walrus.Runtime.Operations.Time;

/// <summary>
/// A wall clock that ignores jumps of the machine's clock. It follows the machine's clock while that is within a minute of the steady
/// clock. Otherwise, it follows the steady clock until the machine's clock has been stable for a minute, which <see cref="ClockWatch"/>
/// monitors.
/// </summary>
/// <param name="machine">The machine's clocks.</param>
internal sealed class GuardedClock(TimeProvider machine) : TimeProvider
{
    /// <summary>How far the machine's clock may deviate and still be trusted.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>How long the machine's clock must be stable after a jump before it is trusted.</summary>
    public static readonly TimeSpan Probation = TimeSpan.FromSeconds(60);

    private readonly long _started = machine.GetTimestamp();
    private long _startTicks = machine.GetUtcNow().UtcTicks;
    private (long At, TimeSpan By)? _leap;

    /// <summary>
    /// How far the machine's clock is ahead of this one, or behind it if negative. It is zero while the machine's clock is trusted.
    /// </summary>
    public TimeSpan Leap => machine.GetUtcNow() - Expected is var off && IsClose(off) ? TimeSpan.Zero : off;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => machine.LocalTimeZone;

    /// <inheritdoc/>
    public override long TimestampFrequency => machine.TimestampFrequency;

    /// <summary>The machine's wall clock time, without protection against jumps.</summary>
    internal DateTimeOffset Raw => machine.GetUtcNow();

    private DateTimeOffset Expected =>
        new DateTimeOffset(Interlocked.Read(ref _startTicks), TimeSpan.Zero) + machine.GetElapsedTime(_started);

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        (DateTimeOffset now, DateTimeOffset expected) = (machine.GetUtcNow(), Expected);
        return IsClose(now - expected) ? now : expected;
    }

    /// <inheritdoc/>
    public override long GetTimestamp() => machine.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        machine.CreateTimer(callback, state, dueTime, period);

    /// <summary>Compares the clocks. A single caller should call this about once a second.</summary>
    /// <returns>Whether the machine's clock has jumped and has since been stable for the probation period.</returns>
    public bool Check()
    {
        TimeSpan off = machine.GetUtcNow() - Expected;
        if (IsClose(off))
        {
            // Absorb the normal drift between the two clocks, which is seconds per day.
            Interlocked.Add(ref _startTicks, off.Ticks);
            _leap = null;
            return false;
        }

        if (_leap is not { } leap || !IsClose(off - leap.By))
            _leap = leap = (machine.GetTimestamp(), off);
        return machine.GetElapsedTime(leap.At) >= Probation;
    }

    /// <summary>Adopts the time of the machine's clock.</summary>
    public void Follow() => Set(machine.GetUtcNow());

    /// <summary>Restarts the probation period because other machines disagree with this machine's clock.</summary>
    public void Distrust() => _leap = null;

    /// <summary>
    /// Sets this clock. The machine's clock is trusted immediately if it agrees, or otherwise after it has been stable for a minute.
    /// </summary>
    public void Set(DateTimeOffset now) => Interlocked.Exchange(ref _startTicks, (now - machine.GetElapsedTime(_started)).UtcTicks);

    private static bool IsClose(TimeSpan off) => off.Duration() <= Tolerance;
}

/// <summary>
/// A monotonic clock that reports wall time. It starts at the current time and never jumps. Orleans schedules delayed work by wall time,
/// and stops activating grains and firing timers while that time is earlier than a time that it has already seen.
/// </summary>
/// <param name="machine">The machine's clocks.</param>
internal sealed class SteadyClock(TimeProvider machine) : TimeProvider
{
    private readonly DateTimeOffset _start = machine.GetUtcNow();
    private readonly long _started = machine.GetTimestamp();

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => machine.LocalTimeZone;

    /// <inheritdoc/>
    public override long TimestampFrequency => machine.TimestampFrequency;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => _start + machine.GetElapsedTime(_started);

    /// <inheritdoc/>
    public override long GetTimestamp() => machine.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        machine.CreateTimer(callback, state, dueTime, period);
}

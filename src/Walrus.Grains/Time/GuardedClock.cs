namespace Walrus.Grains.Time;

/// <summary>
/// Wall time that no leap of the machine's clock moves. It follows that clock while the steady clock agrees with it within a minute. If
/// they disagree, it follows the steady clock, until the machine's clock has held for a minute: <see cref="ClockWatch"/> looks at it.
/// </summary>
/// <param name="machine">The machine's clocks.</param>
public sealed class GuardedClock(TimeProvider machine) : TimeProvider
{
    /// <summary>How far the machine's clock may be off and still count.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>How long the machine's clock must hold after a leap.</summary>
    public static readonly TimeSpan Probation = TimeSpan.FromSeconds(60);

    private readonly long _started = machine.GetTimestamp();
    private long _startTicks = machine.GetUtcNow().UtcTicks;
    private (long At, TimeSpan By)? _leap;

    /// <summary>How far the machine's clock is ahead of this one, or behind it if negative; zero while it counts.</summary>
    public TimeSpan Leap => machine.GetUtcNow() - Expected is var off && IsClose(off) ? TimeSpan.Zero : off;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => machine.LocalTimeZone;

    /// <inheritdoc/>
    public override long TimestampFrequency => machine.TimestampFrequency;

    /// <summary>The machine's wall clock, unchecked.</summary>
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

    /// <summary>Compares the clocks. One caller calls this about once a second.</summary>
    /// <returns>Whether the machine's clock has leapt and held since for as long as it must.</returns>
    public bool Check()
    {
        TimeSpan off = machine.GetUtcNow() - Expected;
        if (IsClose(off))
        {
            // Both clocks drift apart, by seconds a day.
            Interlocked.Add(ref _startTicks, off.Ticks);
            _leap = null;
            return false;
        }

        if (_leap is not { } leap || !IsClose(off - leap.By))
            _leap = leap = (machine.GetTimestamp(), off);
        return machine.GetElapsedTime(leap.At) >= Probation;
    }

    /// <summary>Takes over what the machine's clock says.</summary>
    public void Follow() => Set(machine.GetUtcNow());

    /// <summary>Other machines say otherwise: the machine's clock must hold for another minute.</summary>
    public void Distrust() => _leap = null;

    /// <summary>Sets this clock. The machine's counts at once if it agrees, and else when it has held for a minute.</summary>
    public void Set(DateTimeOffset now) => Interlocked.Exchange(ref _startTicks, (now - machine.GetElapsedTime(_started)).UtcTicks);

    private static bool IsClose(TimeSpan off) => off.Duration() <= Tolerance;
}

/// <summary>
/// The steady clock in the form of wall time: it begins with the present time and never leaps. Orleans schedules by wall time what it means
/// to do after a while, and neither activates actors nor rings its timers while that time is behind what it has seen.
/// </summary>
/// <param name="machine">The machine's clocks.</param>
public sealed class SteadyClock(TimeProvider machine) : TimeProvider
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

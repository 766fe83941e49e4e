namespace Walrus.Runtime.Operations.Time;

/// <summary>A time to which the machine's clock has leapt, and how long the process has run since without the clock going back.</summary>
internal sealed record ClockLeap(DateTimeOffset To, TimeSpan Held);

/// <summary>What a <see cref="Calendar"/> saves. It is stored as JSON, so properties must never be renamed.</summary>
/// <param name="Resets">How often the operator has set the trusted time back. A state with more resets replaces one with fewer.</param>
/// <param name="Leaps">The leaps that are not trusted yet, oldest first.</param>
internal sealed record CalendarState(long Resets, DateTimeOffset Trusted, ClockLeap[] Leaps);

/// <summary>
/// The dates of S3's objects, locks, lifecycle rules and holds. A wrong clock must destroy nothing, so the calendar keeps a trusted time
/// beside the machine's. A period starts at the later of the two, and ends by the earlier. See docs/run/clock.md.
/// </summary>
/// <remarks>
/// The trusted time follows the machine's clock, but never goes back, and takes a large leap forward only after a probation. Otherwise it
/// counts on with the steady clock. The calendar does no I/O: S3 saves its <see cref="State"/>, and passes it to <see cref="Resume"/>.
/// </remarks>
/// <param name="machine">The clock that the calendar follows.</param>
/// <param name="confirmed">
/// The time that the ledger and the other machines agree with. It stands in for the trusted time until one has been saved. If it is null,
/// the calendar trusts <c>machine</c> at once, as development servers and test networks do.
/// </param>
internal sealed class Calendar(TimeProvider machine, GuardedClock? confirmed) : TimeProvider
{
    /// <summary>The largest leap forward that is trusted at once.</summary>
    public static readonly TimeSpan MaxLeap = TimeSpan.FromHours(1);

    /// <summary>How long the server must run with a new time before it is trusted.</summary>
    public static readonly TimeSpan Probation = TimeSpan.FromHours(6);

    /// <summary>How much older than the date of the newest object a saved state may be.</summary>
    public static readonly TimeSpan MaxSavedLag = TimeSpan.FromMinutes(1);

    // Each start after a pause adds a leap. A further one is noted as soon as there is room.
    private const int MaxLeaps = 16;

    private readonly Lock _lock = new();
    private readonly List<ClockLeap> _leaps = [];
    private DateTimeOffset _trusted;
    private long? _lastReading;
    private long _resets;

    private readonly record struct Times(DateTimeOffset Machine, DateTimeOffset Trusted)
    {
        public TimeSpan Difference => Machine - Trusted;

        public DateTimeOffset Earlier => Machine < Trusted ? Machine : Trusted;

        public DateTimeOffset Later => Machine > Trusted ? Machine : Trusted;
    }

    public bool TrustsAtOnce => confirmed is null;

    /// <summary>Whether the saved state has been looked up. Until then, nothing may be saved over it.</summary>
    public bool IsResumed { get; private set; }

    /// <summary>The earlier of the trusted time and the machine's. Only this time may end a lock or delete anything.</summary>
    public DateTimeOffset Earliest => Read().Earlier;

    /// <summary>The latest time by which anything may have been deleted.</summary>
    public DateTimeOffset Trusted => Read().Trusted;

    /// <summary>How far the machine's clock is ahead of the trusted time, or behind it if negative.</summary>
    public TimeSpan Doubt => Read().Difference;

    public CalendarState State
    {
        get
        {
            lock (_lock)
                return new CalendarState(_resets, Trusted, [.. _leaps]);
        }
    }

    /// <summary>Returns the later of the trusted time and the machine's. It dates new versions, and so starts their periods.</summary>
    public override DateTimeOffset GetUtcNow() => Read().Later;

    public override long TimestampFrequency => machine.TimestampFrequency;

    public override long GetTimestamp() => machine.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        machine.CreateTimer(callback, state, dueTime, period);

    /// <summary>Continues from a saved state, if there is one. Later calls take up what other processes of a cluster have saved.</summary>
    public void Resume(CalendarState? saved)
    {
        lock (_lock)
        {
            DateTimeOffset now = Read().Machine;
            if (saved is not null && (!IsResumed || saved.Resets > _resets))
            {
                // If the clock cannot tell, assume that the last run went on after its last save.
                bool isBehind = now < saved.Trusted - GuardedClock.Tolerance;
                (_resets, _trusted) = (saved.Resets, isBehind ? saved.Trusted + MaxSavedLag : saved.Trusted);
                _leaps.Clear();
                _leaps.AddRange(saved.Leaps);
            }
            else if (saved?.Resets == _resets && saved.Trusted > _trusted)
            {
                _trusted = saved.Trusted;
            }

            IsResumed = true;
        }
    }

    /// <summary>Sets the trusted time back to the machine's, if that is behind.</summary>
    public void SetBack()
    {
        lock (_lock)
            (_resets, _trusted) = (_resets + 1, Earliest);
    }

    private Times Read()
    {
        if (confirmed is null)
        {
            DateTimeOffset time = machine.GetUtcNow();
            return new Times(time, time);
        }

        lock (_lock)
        {
            (DateTimeOffset now, long reading) = (machine.GetUtcNow(), machine.GetTimestamp());
            if (_lastReading is null)
                _trusted = new[] { now, confirmed.GetUtcNow() }.Min();
            TimeSpan elapsed = machine.GetElapsedTime(_lastReading ?? reading, reading);
            _lastReading = reading;

            CountOn(now, elapsed);
            if (_leaps.Count > 0 || now > _trusted)
                WatchLeaps(now, elapsed, isContradicted: confirmed.Leap != TimeSpan.Zero);
            return new Times(now, _trusted);
        }
    }

    private void CountOn(DateTimeOffset now, TimeSpan elapsed)
    {
        DateTimeOffset counted = _trusted + elapsed;
        if ((now - counted).Duration() > MaxLeap)
        {
            _trusted = counted;
            return;
        }

        // After a small step back, the trusted time runs at half speed. The clock catches up with it, and dates keep their order.
        DateTimeOffset slowed = _trusted + elapsed / 2;
        _trusted = now > slowed ? now : slowed;
    }

    /// <summary>
    /// Each leap serves its own probation. A server that runs two hours a day therefore catches up, but a leap cannot use the hours of an
    /// earlier one.
    /// </summary>
    private void WatchLeaps(DateTimeOffset now, TimeSpan elapsed, bool isContradicted)
    {
        for (int index = 0; index < _leaps.Count; index++)
            _leaps[index] = _leaps[index] with { Held = _leaps[index].Held + elapsed };
        _leaps.RemoveAll(leap => leap.To + leap.Held > now + GuardedClock.Tolerance);

        if (!isContradicted && _leaps.FindLast(static leap => leap.Held >= Probation) is { } proven && proven.To + proven.Held > _trusted)
        {
            _trusted = proven.To + proven.Held;
            CountOn(now, TimeSpan.Zero);
        }

        _leaps.RemoveAll(leap => leap.To + leap.Held <= _trusted + GuardedClock.Tolerance);
        DateTimeOffset known = _leaps is [.., var last] ? last.To + last.Held : _trusted;
        if (now - known > MaxLeap && _leaps.Count < MaxLeaps)
            _leaps.Add(new ClockLeap(now, Held: TimeSpan.Zero));
    }
}

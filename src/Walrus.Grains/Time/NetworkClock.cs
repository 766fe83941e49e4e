using Walrus.Grains.Ledger;

namespace Walrus.Grains.Time;

/// <summary>
/// The network's time: the machine's clock plus an offset that only grows. It is a provider of its own, apart from the one Orleans runs on,
/// so that moving it moves epochs and nothing else. Every process of a network holds one; the offset is recorded in the ledger's journal.
/// At a start the time resumes from the ledger's last block, until a clock that is ahead of it has held for a minute.
/// </summary>
public sealed class NetworkClock : TimeProvider
{
    /// <summary>Key under which the network's clock is registered as a <see cref="TimeProvider"/>.</summary>
    public const string ServiceKey = "walrus-network";

    /// <summary>A date in the year 8307, beyond which no clock is moved.</summary>
    internal const ulong LatestMs = 200_000_000_000_000;

    private readonly GuardedClock _machine;
    private readonly GuardedClock _confirmed;
    private readonly Lock _lock = new();
    private readonly HashSet<NetworkTimer> _timers = [];
    private readonly long _started;
    private readonly DateTimeOffset? _frozenAt;
    private long _offsetTicks, _consentedTicks;
    private bool _hasStarted;

    /// <summary>A clock that starts level with <paramref name="inner"/>.</summary>
    public NetworkClock(TimeProvider inner) =>
        (_machine, _confirmed, _started) = (new GuardedClock(inner), new GuardedClock(inner), inner.GetTimestamp());

    /// <summary>
    /// A clock that is frozen at <paramref name="frozenAt"/> and moves only by its offset: for tests, which say when time passes.
    /// </summary>
    public NetworkClock(TimeProvider inner, DateTimeOffset frozenAt) : this(inner) => _frozenAt = frozenAt;

    /// <summary>Whether time passes by the offset alone.</summary>
    public bool IsFrozen => _frozenAt is not null;

    /// <summary>How far the network's clock is ahead of the underlying one.</summary>
    public TimeSpan Offset => new(Interlocked.Read(ref _offsetTicks));

    /// <summary>The machine's clock, guarded against leaps; waits that are no business of the network's time use it.</summary>
    public TimeProvider Underlying => _machine;

    /// <summary>
    /// The network's time without its offset: the machine's clock, guarded against a start that is ahead of the ledger as well.
    /// </summary>
    internal GuardedClock Confirmed => _confirmed;

    /// <summary>How far the machine's clock is behind the ledger's last block; negative if it is ahead, as it should be.</summary>
    internal TimeSpan BehindLedger(LedgerReplica replica) => Behind(replica.Read(static machine => machine.Head.Header.TimestampMs));

    /// <summary>How far the machine's clock, with the offset, is behind the date of a block, in whole milliseconds.</summary>
    internal TimeSpan Behind(ulong timestampMs) => TimeSpan.FromMilliseconds(
        (long)Math.Min(timestampMs, LatestMs) - ((_frozenAt ?? _machine.GetUtcNow()) + Offset).ToUnixTimeMilliseconds());

    /// <summary>The machine's clock, without the offset and without the wait after a start. Consensus dates blocks by it.</summary>
    internal long WallMilliseconds => (_frozenAt ?? _machine.GetUtcNow()).ToUnixTimeMilliseconds();

    /// <summary>The offset that this operator's nodes vote for while the committee orders the ledger.</summary>
    internal TimeSpan ConsentedOffset
    {
        get => new(Math.Max(Interlocked.Read(ref _consentedTicks), Offset.Ticks));
        set => Interlocked.Exchange(ref _consentedTicks, value.Ticks);
    }

    /// <summary>Another operator's block confirms that this much time has passed, which ends the wait after a start.</summary>
    internal void KeepUpWith(ulong timestampMs)
    {
        if (_confirmed.Leap > TimeSpan.Zero && timestampMs > GetUnixMilliseconds())
            _confirmed.Set(DateTimeOffset.FromUnixTimeMilliseconds((long)timestampMs) - Offset);
    }

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => _machine.LocalTimeZone;

    /// <inheritdoc/>
    public override long TimestampFrequency => _machine.TimestampFrequency;

    /// <summary>Network time elapsed since this clock was made, by the steady clock and the offset: timers go by it.</summary>
    internal TimeSpan Elapsed => (IsFrozen ? TimeSpan.Zero : _machine.GetElapsedTime(_started)) + Offset;

    /// <summary>The same as <see cref="Underlying"/>, for those who watch it.</summary>
    internal GuardedClock Machine => _machine;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => (_frozenAt ?? _confirmed.GetUtcNow()) + Offset;

    /// <summary>Resumes from the ledger's last block if the machine's clock is ahead of it, once in a process.</summary>
    internal void BeginAt(ulong lastBlockMs)
    {
        if (_hasStarted)
            return;
        _hasStarted = true;
        // The genesis knows no time.
        if (lastBlockMs > 0 && !IsFrozen && lastBlockMs < GetUnixMilliseconds())
            _confirmed.Set(DateTimeOffset.FromUnixTimeMilliseconds((long)lastBlockMs) - Offset);
    }

    /// <summary>Milliseconds since 1970, as block headers carry them.</summary>
    public ulong GetUnixMilliseconds() => (ulong)GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public override long GetTimestamp() => _machine.GetTimestamp();

    /// <summary>Raises the offset and fires the timers that are due by it. A smaller offset than the present one changes nothing.</summary>
    public void RaiseOffset(TimeSpan offset)
    {
        NetworkTimer[] timers;
        lock (_lock)
        {
            if (offset.Ticks <= _offsetTicks)
                return;
            Interlocked.Exchange(ref _offsetTicks, offset.Ticks);
            Interlocked.Exchange(ref _consentedTicks, 0);
            timers = [.. _timers];
        }

        foreach (NetworkTimer timer in timers)
            timer.Rearm();
    }

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        NetworkTimer timer = new(this, callback, state);
        lock (_lock)
            _timers.Add(timer);
        timer.Change(dueTime, period);
        return timer;
    }

    internal void Forget(NetworkTimer timer)
    {
        lock (_lock)
            _timers.Remove(timer);
    }
}

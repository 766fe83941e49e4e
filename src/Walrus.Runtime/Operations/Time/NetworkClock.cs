using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Time;

/// <summary>
/// The network's time, which is the machine's clock plus an offset that only grows. It is separate from the time provider that Orleans
/// uses, so advancing it affects only epochs. Every process has its own instance, and the offset is recorded in the ledger's journal. At
/// startup, the time resumes from the ledger's last block until the machine's clock, if it is ahead, has been stable for a minute.
/// </summary>
internal sealed class NetworkClock : TimeProvider
{
    /// <summary>The service key under which the network's clock is registered as a <see cref="TimeProvider"/>.</summary>
    public const string ServiceKey = "walrus-network";

    /// <summary>The latest time that the clock can be advanced to, which is in the year 8307.</summary>
    internal const ulong LatestMs = 200_000_000_000_000;

    private readonly GuardedClock _machine;
    private readonly GuardedClock _confirmed;
    private readonly Lock _lock = new();
    private readonly HashSet<NetworkTimer> _timers = [];
    private readonly long _started;
    private readonly DateTimeOffset? _frozenAt;
    private long _offsetTicks, _consentedTicks;
    private bool _hasStarted;

    /// <summary>Creates a clock that starts at the same time as <paramref name="inner"/>.</summary>
    public NetworkClock(TimeProvider inner) =>
        (_machine, _confirmed, _started) = (new GuardedClock(inner), new GuardedClock(inner), inner.GetTimestamp());

    /// <summary>
    /// Creates a clock that is frozen at <paramref name="frozenAt"/> and advances only by its offset, for tests that control time.
    /// </summary>
    public NetworkClock(TimeProvider inner, DateTimeOffset frozenAt) : this(inner) => _frozenAt = frozenAt;

    /// <summary>Whether the clock advances only by its offset.</summary>
    public bool IsFrozen => _frozenAt is not null;

    /// <summary>How far the network's clock is ahead of the underlying one.</summary>
    public TimeSpan Offset => new(Interlocked.Read(ref _offsetTicks));

    /// <summary>The machine's clock, guarded against jumps. Use it for waits that are unrelated to the network's time.</summary>
    public TimeProvider Underlying => _machine;

    /// <summary>Whether this clock is also the <see cref="Calendar"/>. Only test networks set this.</summary>
    internal bool IsCalendar { get; init; }

    /// <summary>Whether the <see cref="Calendar"/> doubts a leap of the machine's clock. Every production server sets this.</summary>
    internal bool DoubtsLeaps { get; init; }

    /// <summary>
    /// The clock for the dates that S3's users see and set: those of objects, lifecycle rules, locks and keys. It normally follows the
    /// machine's. Signatures and timeouts never use it.
    /// </summary>
    internal Calendar Calendar =>
        field ?? LazyInitializer.EnsureInitialized(ref field, () => new(IsCalendar ? this : _machine, DoubtsLeaps ? _confirmed : null));

    /// <summary>The network's time as far as the <see cref="Calendar"/> trusts it. Deletions by this clock's dates use it.</summary>
    internal DateTimeOffset Earliest => DoubtsLeaps ? new[] { GetUtcNow(), Calendar.Earliest + Offset }.Min() : GetUtcNow();

    /// <summary>The timeouts that are measured in real time. Only test networks change them.</summary>
    internal Deadlines Deadlines { get; set; } = Deadlines.Production;

    /// <summary>
    /// The network's time without its offset. It follows the machine's clock, but ignores jumps and does not immediately trust a clock that
    /// is ahead of the ledger at startup.
    /// </summary>
    internal GuardedClock Confirmed => _confirmed;

    /// <summary>Returns how far the machine's clock is behind the ledger's last block. The result is normally negative.</summary>
    internal TimeSpan BehindLedger(LedgerReplica replica) => Behind(replica.Read(static machine => machine.Head.Header.TimestampMs));

    /// <summary>Returns how far the machine's clock plus the offset is behind a block's timestamp, in whole milliseconds.</summary>
    internal TimeSpan Behind(ulong timestampMs) => TimeSpan.FromMilliseconds(
        (long)Math.Min(timestampMs, LatestMs) - ((_frozenAt ?? _machine.GetUtcNow()) + Offset).ToUnixTimeMilliseconds());

    /// <summary>
    /// The machine's time, without the offset or the probation period after startup. Consensus uses it for block timestamps.
    /// </summary>
    internal long WallMilliseconds => (_frozenAt ?? _machine.GetUtcNow()).ToUnixTimeMilliseconds();

    /// <summary>The offset that this operator's nodes vote for while the committee orders the ledger.</summary>
    internal TimeSpan ConsentedOffset
    {
        get => new(Math.Max(Interlocked.Read(ref _consentedTicks), Offset.Ticks));
        set => Interlocked.Exchange(ref _consentedTicks, value.Ticks);
    }

    /// <summary>Advances the confirmed time to the timestamp of another operator's block, which ends the wait after startup.</summary>
    internal void KeepUpWith(ulong timestampMs)
    {
        if (_confirmed.Leap > TimeSpan.Zero && timestampMs > GetUnixMilliseconds())
            _confirmed.Set(DateTimeOffset.FromUnixTimeMilliseconds((long)timestampMs) - Offset);
    }

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => _machine.LocalTimeZone;

    /// <inheritdoc/>
    public override long TimestampFrequency => _machine.TimestampFrequency;

    /// <summary>
    /// The network time since this clock was created, measured by the steady clock plus the offset. Timers use this value.
    /// </summary>
    internal TimeSpan Elapsed => (IsFrozen ? TimeSpan.Zero : _machine.GetElapsedTime(_started)) + Offset;

    /// <summary>The same clock as <see cref="Underlying"/>, typed for the code that monitors it.</summary>
    internal GuardedClock Machine => _machine;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => (_frozenAt ?? _confirmed.GetUtcNow()) + Offset;

    /// <summary>
    /// Resumes from the time of the ledger's last block if the machine's clock is ahead of it. Only the first call has an effect.
    /// </summary>
    internal void BeginAt(ulong lastBlockMs)
    {
        if (_hasStarted)
            return;
        _hasStarted = true;
        // The genesis has no timestamp.
        if (lastBlockMs > 0 && !IsFrozen && lastBlockMs < GetUnixMilliseconds())
            _confirmed.Set(DateTimeOffset.FromUnixTimeMilliseconds((long)lastBlockMs) - Offset);
    }

    /// <summary>Returns the current time in Unix milliseconds, as used in block headers.</summary>
    public ulong GetUnixMilliseconds() => (ulong)GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public override long GetTimestamp() => _machine.GetTimestamp();

    /// <summary>Increases the offset, and fires the timers that become due. An offset smaller than the current one is ignored.</summary>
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

using Walrus.Grains.Time;
using Walrus.Ledger.Blocks;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Holds back another operator's block until this machine's clock has reached its date. Otherwise the orderer could end any blob by letting
/// epochs pass in seconds. The operator may consent to a ledger that is ahead, which moves this process's network clock for good.
/// </summary>
internal sealed class BlockDates(NetworkClock clock, FollowSettings settings)
{
    private readonly Lock _lock = new();
    private BlockHeader? _held;
    private BlockHeader? _newest;
    private bool _consentsOnce = settings.CatchesUp;

    public TimeProvider Time => clock.Underlying;

    /// <summary>How far the operator has moved the clock.</summary>
    public TimeSpan Offset => clock.Offset;

    /// <summary>Says which block is held back; null if none is.</summary>
    public string? Trouble => _held is { } held && IsAhead(held)
        ? $"Block {held.Height} is dated {ClockWatch.Describe(Lead(held))} this machine's clock, so the ledger waits. "
            + "Check the clock. To accept the ledger's time, start this process once with --clock-catch-up; "
            + "to follow a development network, use --dev true."
        : null;

    /// <summary>Notes the last block of a contact, which shows how far the ledger's time is ahead.</summary>
    public void Observe(BlockHeader head)
    {
        lock (_lock)
        {
            _newest = head;
            if (_consentsOnce)
                Accept(head);
            _consentsOnce = false;
        }
    }

    /// <summary>Whether a block may be executed now.</summary>
    public bool Admits(BlockHeader header)
    {
        lock (_lock)
        {
            if (settings.FollowsAnyClock)
                Accept(header);
            _held = IsAhead(header) ? header : null;
            if (_held is null)
                clock.KeepUpWith(header.TimestampMs);
            return _held is null;
        }
    }

    /// <summary>Moves the clock up to the ledger's time. Returns by how much: zero if no block is held back.</summary>
    public TimeSpan Consent()
    {
        lock (_lock)
            return _held is { } held ? Accept(_newest?.TimestampMs > held.TimestampMs ? _newest : held) : TimeSpan.Zero;
    }

    private TimeSpan Accept(BlockHeader header)
    {
        TimeSpan by = IsAhead(header) && header.TimestampMs < NetworkClock.LatestMs ? Lead(header) : TimeSpan.Zero;
        clock.RaiseOffset(clock.Offset + by);
        return by;
    }

    private bool IsAhead(BlockHeader header) => Lead(header) > GuardedClock.Tolerance;

    private TimeSpan Lead(BlockHeader header) => clock.Behind(header.TimestampMs);
}

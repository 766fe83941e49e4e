using Walrus.Ledger.Blocks;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Replication.Following;

/// <summary>
/// Delays another operator's block until this machine's clock has reached its timestamp. Otherwise, the orderer could expire any blob by
/// running through epochs in seconds. The operator can choose to accept a ledger whose time is ahead, which permanently advances this
/// process's network clock.
/// </summary>
internal sealed class BlockDates(NetworkClock clock, FollowSettings settings)
{
    private readonly Lock _lock = new();
    private BlockHeader? _held;
    private BlockHeader? _newest;
    private bool _consentsOnce = settings.CatchesUp;

    public TimeProvider Time => clock.Underlying;

    /// <summary>The amount by which the operator has advanced the network's clock.</summary>
    public TimeSpan Offset => clock.Offset;

    /// <summary>A message that describes the delayed block, or null if no block is delayed.</summary>
    public string? Trouble => _held is { } held && IsAhead(held)
        ? $"Block {held.Height} is dated {ClockWatch.Describe(Lead(held))} this machine's clock, so the ledger waits. "
            + "Check the clock. To accept the ledger's time, start this process once with --clock-catch-up; "
            + "to follow a development network, use --dev true."
        : null;

    /// <summary>Records a contact's latest block, which shows how far ahead the ledger's time is.</summary>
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

    /// <summary>Returns whether a block may be executed now, based on its timestamp.</summary>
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

    /// <summary>Advances the clock to the ledger's time. Returns the amount, which is zero if no block is delayed.</summary>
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

using Walrus.Grains.Epochs;
using Walrus.Ledger;

namespace Walrus.Grains.Outlook;

internal static class EpochDates
{
    /// <summary>The earliest time at which a future epoch starts. For one that has started, it is the time of the last block.</summary>
    public static DateTimeOffset StartOf(this LedgerMachine machine, ulong epoch)
    {
        ulong now = machine.Head.Header.TimestampMs, duration = machine.Genesis.EpochDurationMs;
        if (epoch <= machine.Epoch.Value)
            return EpochDeadlines.At(now);

        // While shards move, the epoch's clock has not started.
        UInt128 next = machine.EpochStatus.EndMs ?? now + duration;
        return EpochDeadlines.At(next + (UInt128)duration * (epoch - machine.Epoch.Value - 1));
    }
}

using Walrus.Ledger;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Operations.Outlook;

internal static class EpochDates
{
    /// <summary>
    /// Returns the earliest start time of a future epoch. For an epoch that has already started, returns the time of the last block.
    /// </summary>
    public static DateTimeOffset StartOf(this LedgerMachine machine, ulong epoch)
    {
        ulong now = machine.Head.Header.TimestampMs, duration = machine.Genesis.EpochDurationMs;
        if (epoch <= machine.Epoch.Value)
            return EpochDeadlines.At(now);

        // The epoch has no end time yet while shards are being transferred.
        UInt128 next = machine.EpochStatus.EndMs ?? now + duration;
        return EpochDeadlines.At(next + (UInt128)duration * (epoch - machine.Epoch.Value - 1));
    }
}

using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Proofs;

namespace Walrus.Sdk;

/// <summary>Converts between epochs and dates. An epoch can end late but never early, so every date is a lower bound.</summary>
/// <param name="Now">The time of the ledger's latest block.</param>
/// <param name="Current">The epoch of that block.</param>
/// <param name="NextStart">The earliest start of the next epoch.</param>
/// <param name="Duration">The minimum length of an epoch.</param>
internal sealed record EpochCalendar(DateTimeOffset Now, Epoch Current, DateTimeOffset NextStart, TimeSpan Duration)
{
    public static EpochCalendar Of(NetworkDetails network)
    {
        // Before its first block, a ledger has no timestamp, so use the system clock.
        DateTimeOffset now = network.Time == DateTimeOffset.UnixEpoch ? TimeProvider.System.GetUtcNow() : network.Time;
        DateTimeOffset due = Add(network.EpochStart ?? now, 1, network.EpochDuration);
        return new EpochCalendar(now, network.Info.Epoch, due > now ? due : now, network.EpochDuration);
    }

    /// <summary>
    /// Creates a calendar from a proof. It assumes that the epoch may end immediately, because a proof does not include the epoch's start
    /// time.
    /// </summary>
    public static EpochCalendar Of(AvailabilityStatement proven, TimeSpan duration) =>
        new(proven.Time, proven.Epoch, proven.Time, duration);

    public DateTimeOffset StartOf(Epoch epoch) => Add(NextStart, epoch.Value - (Current.Value + 1L), Duration);

    /// <summary>Returns the number of epochs, including the current one, that are needed to last until a date.</summary>
    /// <exception cref="WalrusException">The date is in the past, or beyond the network's maximum storage period.</exception>
    public uint EpochsUntil(DateTimeOffset date, uint maxEpochs)
    {
        DateTimeOffset latest = StartOf(Current.Plus(maxEpochs));
        if (date <= Now || date > latest)
        {
            string range = $"it must be after {Now:u}, the network's time, and no later than {latest:u}";
            throw new WalrusException(WalrusError.Refused, $"Invalid expiry {date:u}: {range}.");
        }

        long beyond = Math.Max((date - NextStart).Ticks, 0);
        return (uint)(1 + (beyond + Duration.Ticks - 1) / Duration.Ticks);
    }

    // The result is clamped, because long epochs can reach beyond the year 9999.
    private static DateTimeOffset Add(DateTimeOffset time, long epochs, TimeSpan duration) => new(
        (long)Int128.Clamp(time.UtcTicks + (Int128)epochs * duration.Ticks, 0, DateTimeOffset.MaxValue.UtcTicks), TimeSpan.Zero);
}

using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>Provides the start times of epochs: recorded times for past epochs, and scheduled times for future ones.</summary>
public sealed class EpochCalendar(NetworkMoment moment)
{
    private static readonly TimeSpan UsualLife = TimeSpan.FromDays(7);

    private uint Now => moment.Ledger.Status.Epoch.Value;

    private TimeSpan Length => TimeSpan.FromMilliseconds(moment.Ledger.Genesis.EpochDurationMs);

    // The end time of the current epoch. While shards are still moving, the epoch's clock has not started, so a full epoch remains.
    private DateTimeOffset End => moment.Ledger.Status.EndMs is { } end ? Words.At(end) : moment.Now + Length;

    /// <summary>Returns an epoch's start time, or null if it is too old to be known or is after the year 9999.</summary>
    public DateTimeOffset? BeginOf(uint epoch) => epoch <= Now ? moment.History.Find(epoch - 1)?.Ended
        : epoch - Now - 1 < (DateTimeOffset.MaxValue - End) / Length ? End + (epoch - Now - 1) * Length
        : null;

    /// <summary>
    /// The default storage period in epochs, including the current one. It is seven days, or the network's maximum if that is less.
    /// </summary>
    public uint UsualEpochs =>
        (uint)Math.Clamp(1 + Math.Ceiling((moment.Now + UsualLife - End) / Length), 1, moment.Ledger.Genesis.MaxEpochsAhead);
}

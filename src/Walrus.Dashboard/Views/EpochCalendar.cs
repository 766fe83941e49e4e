using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>When epochs begin: past ones as the ledger records them, and future ones as planned.</summary>
public sealed class EpochCalendar(NetworkMoment moment)
{
    private static readonly TimeSpan UsualLife = TimeSpan.FromDays(7);

    private uint Now => moment.Ledger.Status.Epoch.Value;

    private TimeSpan Length => TimeSpan.FromMilliseconds(moment.Ledger.Genesis.EpochDurationMs);

    // While shards are moved, the time of the epoch has not started.
    private DateTimeOffset End => moment.Ledger.Status.EndMs is { } end ? Words.At(end) : moment.Now + Length;

    /// <summary>When an epoch begins, or began; null when that is too long ago to be known, or beyond the year 9999.</summary>
    public DateTimeOffset? BeginOf(uint epoch) => epoch <= Now ? moment.History.Find(epoch - 1)?.Ended
        : epoch - Now - 1 < (DateTimeOffset.MaxValue - End) / Length ? End + (epoch - Now - 1) * Length
        : null;

    /// <summary>Epochs that a file is kept for by default, this one included: seven days, or as long as the network allows.</summary>
    public uint UsualEpochs =>
        (uint)Math.Clamp(1 + Math.Ceiling((moment.Now + UsualLife - End) / Length), 1, moment.Ledger.Genesis.MaxEpochsAhead);
}

using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content.Room;

namespace Walrus.S3.Content;

/// <summary>
/// Determines how long permanent blobs are paid for. Their space cannot be reused, so they are paid only until their locks expire. A
/// version still exists after its lock expires, so its blobs are also always paid for a minimum number of future epochs.
/// </summary>
internal sealed class LockTerms(BlobAccount account, NetworkClock clock)
{
    /// <summary>The minimum number of epochs that a permanent blob has left, as long as the server runs and has funds.</summary>
    public uint Margin => MarginFor(account.EpochDuration, account.MaxEpochs);

    /// <summary>Computes the <see cref="Margin"/> for a network with the given epoch duration and maximum lifetime.</summary>
    public static uint MarginFor(TimeSpan epochDuration, uint maxEpochs) =>
        (uint)Math.Min(Math.Max(Math.Ceiling(StoreBudget.FundedTime / epochDuration), 2), Math.Max(maxEpochs / 2, 1));

    /// <summary>
    /// Returns the first epoch in which a lock with this date has certainly ended, even if the current epoch ends right now.
    /// </summary>
    public long EpochAfter(DateTimeOffset until) => account.Epoch.Value + EpochsIn(until - clock.Calendar.Trusted) + 1;

    /// <summary>
    /// Returns the number of epochs to buy for a blob. A deletable blob gets the maximum. A locked blob's space cannot be freed early, so
    /// it gets only what its locks need, with a minimum of twice the <see cref="Margin"/>.
    /// </summary>
    public uint LifetimeFor(long? lockedEpoch) =>
        lockedEpoch is { } epoch ? (uint)Math.Min(Math.Max(epoch - account.Epoch.Value, 2 * Margin), account.MaxEpochs) : account.MaxEpochs;

    /// <summary>Returns the end epoch that a blob should have now if its locks end in the given epoch.</summary>
    public Epoch EndFor(long lockedEpoch) => account.Epoch.Plus(LifetimeFor(lockedEpoch));

    /// <summary>
    /// Returns the renewal thresholds. A blob that is locked beyond the maximum lifetime is extended each time that an eighth of that
    /// lifetime has passed.
    /// </summary>
    public Renewal FindRenewal()
    {
        (Epoch now, uint max) = (account.Epoch, account.MaxEpochs);
        return new Renewal(now.Plus(max / 2), now.Plus(Math.Min(Margin, max / 2)), now.Plus(max - Math.Max(max / 8, 1)));
    }

    private long EpochsIn(TimeSpan time) => Math.Max((long)Math.Ceiling(time / account.EpochDuration), 0);
}

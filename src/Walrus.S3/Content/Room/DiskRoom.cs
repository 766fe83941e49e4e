using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Model;

namespace Walrus.S3.Content.Room;

/// <summary>
/// Tells <see cref="StoreBudget"/> how many bytes a write may add to the local nodes' disks. A node refuses all blobs once its disk is
/// nearly full. S3 refuses uploads earlier, so that it still has space to rewrite a blob and save a snapshot.
/// </summary>
internal sealed class DiskRoom(SpaceMeter meter, NetworkClock clock)
{
    // How long it takes for a moved file to show up in the measurement of free space. During this time, the file's size is subtracted from
    // the measurement, so that further moves cannot overfill the disks.
    private static readonly TimeSpan MeasurementDelay = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Queue<(long Timestamp, long Bytes)> _recentMoves = [];

    public double MeasureFor(StorePlan plan)
    {
        double margin = plan switch
        {
            { Purpose: StorePurpose.Snapshot } => 0,
            { Purpose: StorePurpose.Upload } or { Grows: true } => 1.0 / 2,
            { Purpose: StorePurpose.Deletion } => 1.0 / 4,
            _ => 1.0 / 16,
        };

        // A write that cannot wait can fall back to the full encoding, which works even if a few nodes are out of space.
        return plan.CanWait
            ? meter.MeasureRoom(plan.Encoding.ToType(), margin) - CountRecentBytes()
            : meter.MeasureRoom(EncodingType.RS2, margin);
    }

    /// <summary>Waits until the disk measurements include recently moved files. Until then, those files may be counted twice.</summary>
    public Task SettleAsync(CancellationToken cancellationToken) =>
        CountRecentBytes() == 0 ? Task.CompletedTask : Task.Delay(MeasurementDelay, clock.Underlying, cancellationToken);

    public void RecordMove(long diskBytes)
    {
        lock (_lock)
            _recentMoves.Enqueue((clock.Underlying.GetTimestamp(), diskBytes));
    }

    private long CountRecentBytes()
    {
        lock (_lock)
        {
            while (_recentMoves.TryPeek(out var oldest) && clock.Underlying.GetElapsedTime(oldest.Timestamp) > MeasurementDelay)
                _recentMoves.Dequeue();
            return _recentMoves.Sum(static move => move.Bytes);
        }
    }
}

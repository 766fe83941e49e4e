namespace Walrus.Storage.Events;

/// <summary>
/// A sparse index of the segments that have been scanned, so that a read from the middle of a segment need not scan it from the start.
/// </summary>
internal sealed class EventIndex
{
    private const long BytesBetweenPoints = 64 << 10;
    private const int PointsMax = 1 << 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, List<EventPoint>> _segments = [];
    private int _count;

    /// <summary>Adds a point to the segment's index if it is far enough past the last indexed point.</summary>
    public void Add(EventSegment segment, EventPoint point)
    {
        lock (_gate)
        {
            if (!_segments.TryGetValue(segment.Start.Position, out List<EventPoint>? points))
            {
                // The index is only a cache, so discarded points can be found again by scanning.
                if (_count >= PointsMax)
                    Forget();
                _segments.Add(segment.Start.Position, points = []);
            }

            long last = points is [.., EventPoint newest] ? newest.Offset : EventSegment.HeaderLength;
            if (point.Offset < last + BytesBetweenPoints)
                return;
            points.Add(point);
            _count++;
        }
    }

    /// <summary>Returns the segment's last indexed point that satisfies <paramref name="isBefore"/>, or else the segment's start.</summary>
    public EventPoint Find(EventSegment segment, Func<EventPoint, bool> isBefore)
    {
        lock (_gate)
        {
            int known = _segments.TryGetValue(segment.Start.Position, out List<EventPoint>? points)
                ? points.FindLastIndex(point => isBefore(point))
                : -1;
            return known < 0 ? EventPoint.StartOf(segment) : points![known];
        }
    }

    /// <summary>Clears the index after files were truncated or deleted.</summary>
    public void Clear()
    {
        lock (_gate)
            Forget();
    }

    private void Forget()
    {
        _segments.Clear();
        _count = 0;
    }
}

namespace Walrus.Storage.Journals;

/// <summary>
/// A sparse index of durable points in the scanned parts of each segment, so that a read from a position need not search the whole segment
/// again.
/// </summary>
internal sealed class JournalIndex
{
    private const long BytesBetweenPoints = 16 << 10;

    private readonly Lock _gate = new();
    private readonly Dictionary<long, List<JournalPoint>> _segments = [];

    /// <summary>
    /// Adds the point if it is far enough from its neighbors in the segment. Pass only durable points, because they never move.
    /// </summary>
    public void Add(JournalPoint point)
    {
        lock (_gate)
        {
            if (!_segments.TryGetValue(point.Segment, out List<JournalPoint>? points))
                _segments[point.Segment] = points = [];
            int after = CountUpTo(points, point.Position);
            if ((after == 0 || point.Offset >= points[after - 1].Offset + BytesBetweenPoints) &&
                (after == points.Count || point.Offset + BytesBetweenPoints <= points[after].Offset))
                points.Insert(after, point);
        }
    }

    /// <summary>Returns the segment's last indexed point at or before the position, and the first one after it.</summary>
    public (JournalPoint? Before, JournalPoint? Behind) Find(long segment, long position)
    {
        lock (_gate)
        {
            if (!_segments.TryGetValue(segment, out List<JournalPoint>? points))
                return (null, null);
            int after = CountUpTo(points, position);
            return (after > 0 ? points[after - 1] : null, after < points.Count ? points[after] : null);
        }
    }

    /// <summary>Forgets the segments before the given one, which have been deleted.</summary>
    public void ForgetBefore(long segment)
    {
        lock (_gate)
        {
            foreach (long dropped in _segments.Keys.Where(known => known < segment).ToList())
                _segments.Remove(dropped);
        }
    }

    private static int CountUpTo(List<JournalPoint> points, long position)
    {
        int low = 0;
        for (int high = points.Count; low < high;)
        {
            int middle = (low + high) / 2;
            if (points[middle].Position <= position)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }
}

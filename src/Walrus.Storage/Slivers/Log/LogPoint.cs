namespace Walrus.Storage.Slivers.Log;

/// <summary>A position in the log.</summary>
/// <param name="Segment">The segment number.</param>
/// <param name="Offset">The offset in the segment, in bytes.</param>
internal readonly record struct LogPoint(uint Segment, uint Offset) : IComparable<LogPoint>
{
    /// <summary>The position as a single number with the same sort order.</summary>
    public ulong Position => (ulong)Segment << 32 | Offset;

    public int CompareTo(LogPoint other)
    {
        int order = Segment.CompareTo(other.Segment);
        return order != 0 ? order : Offset.CompareTo(other.Offset);
    }

    public static bool operator <(LogPoint left, LogPoint right) => left.CompareTo(right) < 0;

    public static bool operator >(LogPoint left, LogPoint right) => left.CompareTo(right) > 0;

    public static bool operator <=(LogPoint left, LogPoint right) => left.CompareTo(right) <= 0;

    public static bool operator >=(LogPoint left, LogPoint right) => left.CompareTo(right) >= 0;
}

namespace Walrus.Storage.Events;

/// <summary>A boundary between two runs in a segment, from which a scan can start.</summary>
/// <param name="Offset">The offset in the file, in bytes.</param>
/// <param name="Position">The position of the next event.</param>
/// <param name="Height">A lower bound for the heights of all later runs.</param>
internal readonly record struct EventPoint(long Offset, ulong Position, ulong Height)
{
    /// <summary>Returns the point before the segment's first run.</summary>
    public static EventPoint StartOf(EventSegment segment) => new(EventSegment.HeaderLength, segment.Start.Position, segment.Start.Height);
}

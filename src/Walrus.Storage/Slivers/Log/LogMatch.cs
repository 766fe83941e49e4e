using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// Checks that an index was built from this log, and not from a longer, shorter or diverged copy of it. It reads only one record header, so
/// startup does not scan the disk.
/// </summary>
internal sealed class LogMatch(IndexContents contents, IReadOnlyList<LogSegment> segments, uint seed)
{
    private readonly Dictionary<uint, LogSegment> _present = segments.ToDictionary(static segment => segment.Number);

    /// <summary>Whether a segment with live records is missing.</summary>
    public bool LacksSegments => contents.KnownSegments.Any(number => contents.UseOf(number).Live > 0 && !_present.ContainsKey(number));

    public async ValueTask<bool> IsMatchAsync(CancellationToken cancellationToken)
    {
        if (LacksSegments)
            return false;
        if (contents.State.Applied == default)
            return true;
        if (!HasRecentSegments() || !Reaches(contents.State.Durable) || !Reaches(contents.State.Applied) || segments.Any(IsTruncated))
            return false;
        return contents.Mark is { } mark ? await HasMarkAsync(mark, cancellationToken) : !MayBeWrongSinceEarlierRelease();
    }

    /// <summary>Checks that all segments from the index's durable point onward exist, since those are never removed.</summary>
    private bool HasRecentSegments()
    {
        uint last = Math.Max(segments.Count > 0 ? segments[^1].Number : 0, contents.State.Applied.Segment);
        for (uint number = Math.Max(contents.State.Durable.Segment, 1); number <= last; number++)
        {
            if (!_present.ContainsKey(number))
                return false;
        }
        return true;
    }

    private bool Reaches(LogPoint point) => point == default || _present[point.Segment].End >= point.Offset;

    private bool IsTruncated(LogSegment segment) => segment.IsInspected && segment.End < contents.UseOf(segment.Number).LiveBytes;

    private async ValueTask<bool> HasMarkAsync(LogMark mark, CancellationToken cancellationToken)
    {
        if (!_present.TryGetValue(mark.Place.Segment, out LogSegment? segment))
            return true;
        LogRecordHeader? header = await LogRecords.ReadHeaderAsync(segment, mark.Place, default, bundle: 0, seed, cancellationToken);
        return header is { Kind: LogRecordKind.Durable } found && LogMark.Of(found) == mark;
    }

    /// <summary>
    /// Returns whether the index shows signs of one of three problems from release 1.2. That release dropped intact entries after I/O
    /// errors. It kept its index for an older copy of the log, and appending then left a hole where the index has live records. It also
    /// recorded pending garbage without the hints that are needed to confirm the garbage against the log.
    /// </summary>
    private bool MayBeWrongSinceEarlierRelease() =>
        contents.History.LastLoss != default
        || contents.KnownSegments.Any(segment => contents.UseOf(segment).PendingGarbage > 0)
        || segments.Any(segment => contents.UseOf(segment.Number).LiveBytes is > 0 and long live && segment.File.AllocatedBytes < live);
}

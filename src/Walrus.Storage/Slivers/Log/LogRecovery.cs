using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// Brings the index up to date by scanning the record headers after its durable point, or all headers if the index is new. Payloads are
/// verified only after the last durable point. Damage before that point is counted, and incomplete records after it are discarded.
/// </summary>
/// <param name="seed">The checksum seed, which binds records to their store.</param>
/// <param name="headless">The segments whose header is damaged.</param>
internal sealed class LogRecovery(IndexContents contents, uint seed, IReadOnlyList<LogSegment> headless)
{
    private readonly LogPoint _start = contents.State.Durable;
    private readonly LogPoint _applied = contents.State.Applied;
    private readonly List<(EntryKey Key, LogLocation Location, LogLocation? Former)> _unproven = [];
    private readonly List<(LogPoint Start, long Length, bool IsErased)> _holes = [];
    private readonly List<LogRange> _badBlocks = [];

    /// <summary>
    /// Whether the store is open. If so, every record was completely written, and nothing is truncated regardless of what the disk returns.
    /// </summary>
    public bool IsRunning { get; init; }

    /// <summary>The durable position that is recorded in the log.</summary>
    public LogPoint Durable { get; private set; } = contents.State.Durable;

    /// <summary>Whether a segment with live records is missing.</summary>
    public bool LacksSegments { get; private set; }

    /// <summary>The number of damaged ranges before the durable point.</summary>
    public long Damaged { get; private set; }

    /// <summary>The number of incompletely written bytes after the durable point.</summary>
    public long CutBytes { get; private set; }

    /// <summary>The incompletely written records that are followed by complete ones, and must therefore be erased.</summary>
    public List<LogRange> Torn { get; } = [];

    /// <summary>Scans the segments in order, and sets the last segment's end to the next append position.</summary>
    /// <returns>False if the index does not match the log and must be rebuilt.</returns>
    public async ValueTask<bool> RunAsync(IReadOnlyList<LogSegment> segments, CancellationToken cancellationToken)
    {
        LogMatch match = new(contents, segments, seed);
        LacksSegments = match.LacksSegments;
        if (!await match.IsMatchAsync(cancellationToken))
            return false;
        IEnumerable<uint> removed = contents.KnownSegments.Except(segments.Select(static segment => segment.Number));
        foreach (uint segment in removed.Where(segment => contents.UseOf(segment).PendingGarbage == 0).ToList())
            contents.RemoveSegment(segment);
        foreach (LogSegment segment in segments)
            await WalkAsync(segment, isLast: segment == segments[^1], cancellationToken);
        // An unreadable tail must not be truncated like a torn one, because its writes may have been acknowledged.
        if (_badBlocks is [.., LogRange bad] && bad.End > Durable)
            throw new IOException($"{LogFormat.SegmentName(bad.Segment)} cannot be read at offset {bad.Start.Offset}.");
        LogPoint end = segments is [.., LogSegment last] ? new LogPoint(last.Number, (uint)last.End) : default;
        // A record is erased only after its deletion is durable. Any other data that the index has applied must still exist.
        if (end < _applied || _holes.Any(hole => hole.Start < _applied && !(hole.IsErased && hole.Start < Durable)))
            return false;
        CountHoles(headless);
        if (!IsRunning && !await VerifyUnprovenAsync(segments, cancellationToken))
            return false;
        end = segments.Count == 0 ? default : new LogPoint(segments[^1].Number, (uint)segments[^1].End);
        if (Damaged > 0)
            contents.RecordLoss(end);
        contents.Commit(end, Durable < end ? Durable : end);
        return true;
    }

    private async ValueTask WalkAsync(LogSegment segment, bool isLast, CancellationToken cancellationToken)
    {
        if (segment.Number < _start.Segment)
            return;
        SalvageWindow window = new(segment);
        using LogWalk walk = new(segment, seed, segment.Number == _start.Segment ? _start.Offset : 0, window: window);
        while (await walk.NextAsync(cancellationToken))
        {
            RecordHole(segment, walk.Hole, walk.IsHoleBlank);
            Apply(walk.Header, walk.Location);
            contents.CommitWhenLarge(walk.Next < _applied ? _applied : walk.Next, Durable);
        }
        RecordHole(segment, walk.Hole, walk.IsHoleBlank && !isLast);
        _badBlocks.AddRange(window.BadBlocks);
        if (isLast && !IsRunning)
            segment.End = walk.Hole.From;
    }

    private void RecordHole(LogSegment segment, (long From, long To) hole, bool isErased)
    {
        if (hole.To > hole.From)
            _holes.Add((new LogPoint(segment.Number, (uint)hole.From), hole.To - hole.From, isErased));
    }

    private void CountHoles(IEnumerable<LogSegment> headless)
    {
        foreach (LogSegment segment in headless)
            _holes.Add((new LogPoint(segment.Number, 0), LogFormat.HeaderLength, IsErased: false));
        foreach ((LogPoint start, long length, bool isErased) in _holes)
        {
            if (isErased)
                continue;
            if (start < Durable)
                Damaged++;
            else
                CutBytes += length;
        }
    }

    private void Apply(LogRecordHeader header, LogLocation location)
    {
        LogLocation? former = null;
        if (header.Place >= _applied)
        {
            former = header.Kind == LogRecordKind.Put ? contents.Find(header.Key) : null;
            contents.Apply(header.Kind, header.Key, location, former);
            if (header.Kind == LogRecordKind.Durable)
                contents.Mark = LogMark.Of(header);
        }
        if (header.Kind == LogRecordKind.Put)
            _unproven.Add((header.Key, location, former));
        if (header.Kind == LogRecordKind.Durable)
        {
            Durable = header.DurableTo > Durable ? header.DurableTo : Durable;
            _unproven.RemoveAll(entry => entry.Location.Record < Durable);
        }
    }

    private async ValueTask<bool> VerifyUnprovenAsync(IReadOnlyList<LogSegment> segments, CancellationToken cancellationToken)
    {
        Dictionary<uint, LogSegment> byNumber = segments.ToDictionary(segment => segment.Number);
        // Iterate backward, so that bad records at the very end can be truncated instead of erased.
        for (int i = _unproven.Count - 1; i >= 0; i--)
        {
            (EntryKey key, LogLocation location, LogLocation? former) = _unproven[i];
            LogSegment segment = byNumber[location.Segment];
            if (contents.Find(key) != location)
                continue;
            using PooledPayload? payload = await LogRecords.ReadAsync(segment, key, location, seed, cancellationToken);
            if (payload is not null)
                continue;
            if (location.Record < _applied)
                return false;
            contents.Undo(key, location, former);
            CutBytes += location.Range.Length;
            if (segment == segments[^1] && segment.End == location.Offset + (long)location.Length)
                segment.End = location.Record.Offset;
            else
                Torn.Add(location.Range);
        }
        return true;
    }
}

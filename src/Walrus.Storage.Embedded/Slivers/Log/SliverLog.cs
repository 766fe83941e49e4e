using System.Buffers;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// The segments of a store and the end to which records are appended. Appending, cutting and removing are the writer's alone;
/// <see cref="SyncAsync"/> and the counts may be called by others.
/// </summary>
internal sealed class SliverLog(IStorageDevice device, EmbeddedStoreOptions options, Guid storeId) : IDisposable
{
    // The disk may begin with so much at once, while the processor verifies what comes next; less it takes with the sync.
    private const long LargeAppendBytes = 256 << 10;

    // From here on, filling the page cache costs more than waiting for the disk before the sync.
    private const long UncachedAppendBytes = 256 << 10;

    private static readonly ReadOnlyMemory<byte> Zeros = new byte[64 << 10];

    private readonly Lock _gate = new();
    private readonly SortedList<uint, LogSegment> _segments = [];
    private readonly HashSet<LogSegment> _unsynced = [];
    private readonly List<ReadOnlyMemory<byte>> _buffers = [];
    private readonly CachedTail _cached = new(options.CachedTailBytes);
    private readonly Guid _opening = options.NewId();
    private bool _namesUnsynced;
    private LogPoint _durable;
    private LogPoint _marked;

    /// <summary>Identity that binds every record to this store.</summary>
    public Guid StoreId { get; } = storeId;

    /// <summary>Binds the checksums of its records to this store.</summary>
    public uint Seed { get; } = LogFormat.SeedOf(storeId);

    /// <summary>The disk space of its segments.</summary>
    public SegmentSizes Sizes { get; } = new();

    /// <summary>The number of segments.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _segments.Count;
        }
    }

    /// <summary>Why nothing can be appended until the store is opened again, or null.</summary>
    public string? Broken { get; set; }

    /// <summary>The last mark of the durable point that was written since the log was opened.</summary>
    public LogMark? LastMark { get; private set; }

    /// <summary>Behind the last record.</summary>
    public LogPoint End
    {
        get
        {
            lock (_gate)
                return EndUnderGate;
        }
    }

    /// <summary>The segment with this number; null when it is no longer there.</summary>
    public LogSegment? Find(uint number)
    {
        lock (_gate)
            return _segments.GetValueOrDefault(number);
    }

    /// <summary>The first segment whose number is in this range, both ends included.</summary>
    public LogSegment? FindFirst(uint from, uint to)
    {
        for (uint number = from; number <= to; number++)
        {
            if (Find(number) is { } segment)
                return segment;
        }
        return null;
    }

    /// <summary>All segments in order.</summary>
    public LogSegment[] Snapshot()
    {
        lock (_gate)
            return [.. _segments.Values];
    }

    /// <summary>Takes over what was found on the device.</summary>
    /// <param name="segments">The segments, walked.</param>
    /// <param name="durable">Up to where the log says it is durable; what lies behind is unsynced.</param>
    public void Adopt(IEnumerable<LogSegment> segments, LogPoint durable)
    {
        lock (_gate)
        {
            foreach (LogSegment segment in segments)
            {
                _segments.Add(segment.Number, segment);
                if (segment.IsInspected && new LogPoint(segment.Number, (uint)segment.End) > durable)
                    _unsynced.Add(segment);
            }
            _durable = _marked = durable;
            _namesUnsynced = _unsynced.Count > 0;
        }
    }

    /// <summary>Appends records, normally with one gathering write.</summary>
    /// <param name="entries">The records; none: only what marks the durable point, if it has moved.</param>
    /// <returns>The location of each.</returns>
    /// <exception cref="StoreUnwritableException">The device refused; nothing was appended.</exception>
    public async ValueTask<LogLocation[]> AppendAsync(List<LogEntry> entries)
    {
        if (Broken is { } reason)
            throw new StoreUnwritableException(device.Location, reason);
        LogPoint durable = DurablePoint;
        bool marks = durable > _marked;
        if (entries.Count == 0 && !marks)
            return [];
        int headerBytes = marks ? LogRecordHeader.Length : 0;
        long length = headerBytes;
        bool hasBundle = false;
        foreach (LogEntry entry in entries)
        {
            headerBytes += entry.HeaderLength;
            length += entry.HeaderLength + entry.Payload.Length;
            hasBundle |= entry.IsPart;
        }
        LogSegment segment = await RollWhenFullAsync(length, hasBundle);
        byte[] headers = ArrayPool<byte>.Shared.Rent(headerBytes);
        try
        {
            LogPoint start = new(segment.Number, checked((uint)segment.End));
            LogLocation[] locations = LayOut(start, marks ? durable : null, entries, headers);
            await WriteBuffersAsync(segment, entries, length);
            Publish(segment, length);
            if (marks)
                (_marked, LastMark) = (durable, new LogMark(start, _opening));
            return locations;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            CutBack(segment);
            throw new StoreUnwritableException(device.Location, error.Message, error);
        }
        finally
        {
            _buffers.Clear();
            ArrayPool<byte>.Shared.Return(headers);
        }
    }

    /// <summary>Up to where the log is known to be durable.</summary>
    public LogPoint DurablePoint
    {
        get
        {
            lock (_gate)
                return _durable;
        }
    }

    /// <summary>Makes durable what was appended before the call; others may append concurrently. One caller at a time.</summary>
    /// <returns>Up to where the log is durable now. It counts only after <see cref="SetDurable"/>.</returns>
    /// <exception cref="IOException">It is unknown what is durable beyond <see cref="DurablePoint"/>.</exception>
    public async ValueTask<LogPoint> SyncAsync()
    {
        (LogSegment Segment, long End)[] unsynced;
        bool names;
        LogPoint end;
        lock (_gate)
        {
            unsynced = [.. _unsynced.Select(static segment => (segment, segment.End)).OrderBy(static entry => entry.segment.Number)];
            (names, end) = (_namesUnsynced, EndUnderGate);
            _unsynced.Clear();
            _namesUnsynced = false;
        }
        foreach ((LogSegment segment, long synced) in unsynced)
        {
            await segment.File.SyncAsync();
            _cached.Add(segment, synced);
        }
        if (names)
            device.SyncNames();
        TrimCache();
        return end;
    }

    /// <summary>Says that everything before this point is durable; the next append writes it down.</summary>
    public void SetDurable(LogPoint point)
    {
        lock (_gate)
            _durable = point;
    }

    /// <summary>Writes a segment's header once more.</summary>
    public async ValueTask MendHeaderAsync(LogSegment segment)
    {
        segment.End = Math.Max(segment.End, LogFormat.HeaderLength);
        await segment.File.WriteAsync(0, [LogFormat.Header(StoreId, segment.Number)]);
        Publish(segment, length: 0);
    }

    /// <summary>Zeroes dead or torn records, and frees their blocks where the file system can. Durable after a sync.</summary>
    /// <exception cref="StoreUnwritableException">The device refused.</exception>
    public async ValueTask EraseAsync(IEnumerable<LogRange> records)
    {
        try
        {
            foreach (LogRange range in LogRange.Merge(records))
                await ZeroAsync(Find(range.Segment)!, range);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnwritableException(device.Location, error.Message, error);
        }
    }

    /// <summary>Cuts everything behind a point; what cannot be cut is left, and is not used.</summary>
    public void CutTo(LogPoint point)
    {
        foreach (LogSegment segment in Snapshot().Where(segment => segment.Number >= point.Segment))
        {
            segment.End = segment.Number == point.Segment ? Math.Max(point.Offset, LogFormat.HeaderLength) : LogFormat.HeaderLength;
            segment.File.Truncate(segment.End);
        }
    }

    /// <summary>Removes a segment's file.</summary>
    public void Remove(LogSegment segment)
    {
        device.Delete(segment.File.Name);
        lock (_gate)
        {
            _segments.Remove(segment.Number);
            _unsynced.Remove(segment);
            _namesUnsynced = true;
        }
        Sizes.Remove(segment.Number);
        segment.File.Dispose();
    }

    public void Dispose()
    {
        foreach (LogSegment segment in Snapshot())
            segment.File.Dispose();
    }

    /// <summary>Segments are never removed during a sync, so those found here stay.</summary>
    private void TrimCache()
    {
        while (_cached.TryTakeOldest(out CachedStretch old))
        {
            if (Find(old.Segment.Number) == old.Segment)
                old.Segment.File.Uncache(old.Offset, old.Length);
        }
    }

    private LogPoint EndUnderGate => _segments.Count == 0 ? default : new LogPoint(_segments.Keys[^1], (uint)_segments.Values[^1].End);

    /// <summary>Fills the buffers of one gathering write: headers into <paramref name="headers"/>, payloads by reference.</summary>
    private LogLocation[] LayOut(LogPoint place, LogPoint? durable, List<LogEntry> entries, Memory<byte> headers)
    {
        if (durable is { } mark)
        {
            EntryKey key = new LogMark(place, _opening).Key;
            new LogRecordHeader(LogRecordKind.Durable, key, 0, Checksum.Of([]), place, mark).Write(headers.Span, Seed);
            _buffers.Add(headers[..LogRecordHeader.Length]);
            headers = headers[LogRecordHeader.Length..];
            place = LogLocation.Of(place, 0).Range.End;
        }
        var locations = new LogLocation[entries.Count];
        uint bundle = 0;
        for (int i = 0; i < locations.Length; i++)
        {
            LogEntry entry = entries[i];
            if (entry.Kind == LogRecordKind.Bundle)
                bundle = place.Offset;
            locations[i] = LogLocation.Of(place, entry.Payload.Length, entry.IsPart ? bundle : 0);
            LogRecords.WriteHeader(headers.Span, entry, locations[i], Seed);
            _buffers.Add(headers[..entry.HeaderLength]);
            if (!entry.Payload.IsEmpty)
                _buffers.Add(entry.Payload);
            headers = headers[entry.HeaderLength..];
            place = locations[i].Range.End;
        }
        return locations;
    }

    /// <summary>Writes what was laid out. A long run of rarely read entries at its end bypasses the cache.</summary>
    private async ValueTask WriteBuffersAsync(LogSegment segment, List<LogEntry> entries, long length)
    {
        int lastRead = entries.FindLastIndex(static entry => !entry.IsRarelyRead && !entry.Payload.IsEmpty), cachedBuffers = _buffers.Count;
        long cached = length;
        for (int i = lastRead + 1; i < entries.Count; i++)
        {
            cachedBuffers -= entries[i].Payload.IsEmpty ? 1 : 2;
            cached -= entries[i].HeaderLength + entries[i].Payload.Length;
        }
        if (length - cached < UncachedAppendBytes)
            (cached, cachedBuffers) = (length, _buffers.Count);
        await segment.File.WriteAsync(segment.End, cached == length ? _buffers : _buffers[..cachedBuffers]);
        if (cached >= LargeAppendBytes)
            segment.File.BeginSync(segment.End, cached);
        if (cached < length)
            await segment.File.AppendUncachedAsync(segment.End + cached, _buffers[cachedBuffers..]);
    }

    private async ValueTask ZeroAsync(LogSegment segment, LogRange range)
    {
        segment.HasUnsyncedHoles = true;
        if (segment.Number >= DurablePoint.Segment)
            Publish(segment, length: 0);
        if (segment.File.TryPunch(range.Start.Offset, range.Length))
            return;
        for (int done = 0; done < range.Length; done += Zeros.Length)
            await segment.File.WriteAsync(range.Start.Offset + done, [Zeros[..Math.Min(Zeros.Length, range.Length - done)]]);
    }

    private void Publish(LogSegment segment, long length)
    {
        lock (_gate)
        {
            segment.End += length;
            _unsynced.Add(segment);
        }
    }

    private async ValueTask<LogSegment> RollWhenFullAsync(long length, bool hasBundle)
    {
        LogSegment? last;
        lock (_gate)
            last = _segments.Count == 0 ? null : _segments.Values[^1];
        if (last is not null && (last.TakesBundles || !hasBundle)
            && (last.End == LogFormat.HeaderLength || last.End + length <= options.SegmentBytes))
            return last;
        uint number = (last?.Number ?? 0) + 1;
        try
        {
            var file = new SegmentFile(device, number, Sizes, device.Create(LogFormat.SegmentName(number)));
            var segment = new LogSegment(file, number, LogFormat.HeaderLength);
            await WriteHeaderAsync(segment);
            Sizes.Add(segment, saved: 0);
            lock (_gate)
            {
                _segments.Add(number, segment);
                _namesUnsynced = true;
            }
            return segment;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnwritableException(device.Location, error.Message, error);
        }
    }

    private async ValueTask WriteHeaderAsync(LogSegment segment)
    {
        try
        {
            await segment.File.WriteAsync(0, [LogFormat.Header(StoreId, segment.Number)]);
        }
        catch
        {
            segment.File.Dispose();
            device.Delete(segment.File.Name);
            throw;
        }
    }

    /// <summary>A failed write may have left whole records behind the end, which a later walk would take for good.</summary>
    private void CutBack(LogSegment segment)
    {
        try
        {
            segment.File.Truncate(segment.End);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Broken = $"a write failed and its remains could not be cut: {error.Message}";
        }
    }
}

/// <summary>
/// Which bytes of a log the system's cache is left with: the newest. What a node is given is written once and read rarely; cached without
/// end it displaces what is read, and on machines whose memory is promised more than once a fresh page costs many times the write.
/// </summary>
/// <param name="limit">Bytes that stay.</param>
internal sealed class CachedTail(long limit)
{
    private readonly Queue<CachedStretch> _stretches = new();
    private long _bytes;

    /// <summary>Takes note that a segment was synced up to <paramref name="end"/>.</summary>
    public void Add(LogSegment segment, long end)
    {
        if (end > segment.Synced)
        {
            _stretches.Enqueue(new CachedStretch(segment, segment.Synced, end - segment.Synced));
            _bytes += end - segment.Synced;
        }
        // A log that was cut ends before what had been synced.
        segment.Synced = end;
    }

    /// <summary>The oldest stretch, if there are more bytes than stay.</summary>
    public bool TryTakeOldest(out CachedStretch oldest)
    {
        oldest = default;
        if (_bytes <= limit)
            return false;
        oldest = _stretches.Dequeue();
        _bytes -= oldest.Length;
        return true;
    }
}

/// <summary>Bytes of a segment that were synced together.</summary>
internal readonly record struct CachedStretch(LogSegment Segment, long Offset, long Length);

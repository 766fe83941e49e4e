using System.Buffers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// The append-only log of a store, which consists of segments. Only the writer may append, truncate or remove segments. Other threads may
/// call <see cref="SyncAsync"/> and read the counts.
/// </summary>
internal sealed class SliverLog(IStorageDevice device, EmbeddedStoreOptions options, Guid storeId) : IDisposable
{
    // Appends of at least this size start write-back immediately, while the CPU verifies later data. Smaller ones wait for the sync.
    private const long LargeAppendBytes = 256 << 10;

    // At or above this size, filling the page cache costs more than waiting for a direct write before the sync.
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

    /// <summary>The id that binds every record to this store.</summary>
    public Guid StoreId { get; } = storeId;

    /// <summary>The checksum seed, which binds the records to this store.</summary>
    public uint Seed { get; } = LogFormat.SeedOf(storeId);

    /// <summary>The disk space of the segments.</summary>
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

    /// <summary>The reason why appends fail until the store is reopened, or null.</summary>
    public string? Broken { get; set; }

    /// <summary>The most recent durable-position marker that was written since the log was opened.</summary>
    public LogMark? LastMark { get; private set; }

    /// <summary>The log position after the last record.</summary>
    public LogPoint End
    {
        get
        {
            lock (_gate)
                return EndUnderGate;
        }
    }

    /// <summary>Returns the segment with this number, or null if it no longer exists.</summary>
    public LogSegment? Find(uint number)
    {
        lock (_gate)
            return _segments.GetValueOrDefault(number);
    }

    /// <summary>Returns the first segment whose number is in the inclusive range.</summary>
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

    /// <summary>Takes ownership of the segments that were found on the device.</summary>
    /// <param name="segments">The scanned segments.</param>
    /// <param name="durable">The durable position that is recorded in the log. Later data is treated as unsynced.</param>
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

    /// <summary>Appends records, normally with one vectored write.</summary>
    /// <param name="entries">
    /// The records. If the list is empty, only a mark for the durable point is written, and only if that point has moved.
    /// </param>
    /// <returns>The location of each record.</returns>
    /// <exception cref="StoreUnwritableException">The write failed, and nothing was appended.</exception>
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
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            CutBack(segment);
            throw new StoreUnwritableException(device.Location, ex.Message, ex);
        }
        finally
        {
            _buffers.Clear();
            ArrayPool<byte>.Shared.Return(headers);
        }
    }

    /// <summary>The point up to which the log is known to be durable.</summary>
    public LogPoint DurablePoint
    {
        get
        {
            lock (_gate)
                return _durable;
        }
    }

    /// <summary>Makes all earlier appends durable. Appends may run concurrently, but only one sync may run at a time.</summary>
    /// <returns>The new durable point. It takes effect only after <see cref="SetDurable"/>.</returns>
    /// <exception cref="IOException">The sync failed, so the data after <see cref="DurablePoint"/> may or may not be durable.</exception>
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

    /// <summary>Sets the durable point. The next append records it in the log.</summary>
    public void SetDurable(LogPoint point)
    {
        lock (_gate)
            _durable = point;
    }

    /// <summary>Rewrites a segment's header.</summary>
    public async ValueTask MendHeaderAsync(LogSegment segment)
    {
        segment.End = Math.Max(segment.End, LogFormat.HeaderLength);
        await segment.File.WriteAsync(0, [LogFormat.Header(StoreId, segment.Number)]);
        Publish(segment, length: 0);
    }

    /// <summary>
    /// Zeroes dead or torn records, and frees their blocks if the file system supports it. The change is durable after a sync.
    /// </summary>
    /// <exception cref="StoreUnwritableException">The device rejected the write.</exception>
    public async ValueTask EraseAsync(IEnumerable<LogRange> records)
    {
        try
        {
            foreach (LogRange range in LogRange.Merge(records))
                await ZeroAsync(Find(range.Segment)!, range);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnwritableException(device.Location, ex.Message, ex);
        }
    }

    /// <summary>Truncates the log at a point. Any data that cannot be truncated is left unused.</summary>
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

    /// <summary>Evicts old data from the page cache. This runs during a sync, so no segment can be removed concurrently.</summary>
    private void TrimCache()
    {
        while (_cached.TryTakeOldest(out CachedStretch old))
        {
            if (Find(old.Segment.Number) == old.Segment)
                old.Segment.File.Uncache(old.Offset, old.Length);
        }
    }

    private LogPoint EndUnderGate => _segments.Count == 0 ? default : new LogPoint(_segments.Keys[^1], (uint)_segments.Values[^1].End);

    /// <summary>
    /// Builds the buffer list for one vectored write. Headers are written to <paramref name="headers"/>, and payloads are added by
    /// reference.
    /// </summary>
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

    /// <summary>Writes the prepared buffers. A long run of rarely read entries at the end bypasses the page cache.</summary>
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
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnwritableException(device.Location, ex.Message, ex);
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

    /// <summary>
    /// Truncates a failed write, which may have left complete records past the end that a later scan would treat as valid.
    /// </summary>
    private void CutBack(LogSegment segment)
    {
        try
        {
            segment.File.Truncate(segment.End);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            Broken = $"a write failed and its remains could not be cut: {ex.Message}";
        }
    }
}

/// <summary>
/// Tracks the newest bytes of a log, which are the only bytes that are kept in the page cache. A node's data is written once and rarely
/// read, so caching all of it would evict data that is being read. On hosts that overcommit memory, allocating a new page also costs many
/// times more than the write itself.
/// </summary>
/// <param name="limit">The number of bytes to keep cached.</param>
internal sealed class CachedTail(long limit)
{
    private readonly Queue<CachedStretch> _stretches = new();
    private long _bytes;

    /// <summary>Records that a segment was synced up to <paramref name="end"/>.</summary>
    public void Add(LogSegment segment, long end)
    {
        if (end > segment.Synced)
        {
            _stretches.Enqueue(new CachedStretch(segment, segment.Synced, end - segment.Synced));
            _bytes += end - segment.Synced;
        }
        // After a truncation, the end may be lower than the previously synced offset.
        segment.Synced = end;
    }

    /// <summary>Dequeues the oldest range if the cached size exceeds the limit.</summary>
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

/// <summary>A range of a segment that was synced together.</summary>
internal readonly record struct CachedStretch(LogSegment Segment, long Offset, long Length);

using System.Runtime.CompilerServices;
using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Events;

/// <summary>
/// An event log that is stored as segment files in a folder. Only the last segment can be torn, because each is synced before the next is
/// created. The format is described in <c>docs/spec/storage-format.md</c>.
/// </summary>
internal sealed class LocalEventLog : ILedgerEventLog
{
    private const int SegmentBytesDefault = 16 << 20;

    private readonly IStorageDevice _device;
    private readonly Bytes32 _ledger;
    private readonly int _segmentBytes;
    private readonly EventIndex _index = new();

    // Held while appending, flushing, truncating or closing.
    private readonly SemaphoreSlim _writing = new(1, 1);
    private IStorageFile? _tail;
    private EventPoint _end;
    private bool _disposed;

    // The state that readers see. It is replaced atomically.
    private volatile Extent _extent = new([], default, 0);

    private EventSegment Last => _extent.Segments[^1];

    /// <summary>Creates a ledger's event log in the given folder. The folder is created if it does not exist.</summary>
    /// <param name="ledger">The network id of the ledger.</param>
    /// <param name="maxBytes">The log's <see cref="MaxBytes"/>.</param>
    public LocalEventLog(string folder, Bytes32 ledger, long maxBytes = long.MaxValue)
        : this(new LocalDevice(folder), ledger, (int)Math.Min(SegmentBytesDefault, maxBytes / 2)) => MaxBytes = maxBytes;

    /// <summary>Creates a ledger's event log on the given device.</summary>
    /// <param name="ledger">The network id of the ledger.</param>
    /// <param name="segmentBytes">The size in bytes at which a new segment is started.</param>
    public LocalEventLog(IStorageDevice device, Bytes32 ledger, int segmentBytes = SegmentBytesDefault) =>
        (_device, _ledger, _segmentBytes) = (device, ledger, segmentBytes);

    /// <summary>The approximate maximum size of the log. The oldest segments are deleted, but never the last two.</summary>
    internal long MaxBytes { get; init; } = long.MaxValue;

    /// <summary>Another log of the same ledger. Segments are deleted once that log has none of their blocks.</summary>
    internal ILedgerEventLog? TrimmedWith { get; init; }

    /// <inheritdoc/>
    public EventLogStart Start => _extent.Start;

    /// <inheritdoc/>
    public ulong Next => _extent.Next;

    /// <inheritdoc/>
    public async ValueTask AppendAsync(IReadOnlyList<EventRun> runs)
    {
        ArgumentNullException.ThrowIfNull(runs);
        await _writing.WaitAsync();
        try
        {
            IStorageFile tail = _tail ?? throw new IOException($"{_device.Location}: the log of events has nothing to continue from.");
            EventRunOrder.Require(runs, _end.Position, _end.Height);
            if (runs.Count > 0)
                await WriteAsync(tail, runs);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask FlushAsync()
    {
        await _writing.WaitAsync();
        try
        {
            if (_tail is { } tail)
                await tail.SyncAsync();
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _writing.WaitAsync();
        try
        {
            if (_disposed)
                return;
            _disposed = true;
            if (_tail is { } tail)
                await tail.SyncAsync();
        }
        finally
        {
            CloseTail();
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask GoOnFromAsync(EventLogStart start, CancellationToken cancellationToken = default)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            CloseTail();
            _index.Clear();
            List<EventSegment> segments = await FindSegmentsAsync(cancellationToken);
            Remove(segments, segments.FindIndex(segment => segment.Start.Position > start.Position));
            if (segments.Count > 0 && await CutAsync(segments, start, cancellationToken))
                return;
            Remove(segments, 0);
            _tail = await BeginSegmentAsync(start, []);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<EventRun> ReadAsync(ulong position, CancellationToken cancellationToken = default)
    {
        Extent extent = _extent;
        ArgumentOutOfRangeException.ThrowIfLessThan(position, extent.Start.Position);
        return ReadAsync(
            extent,
            segment => segment.Start.Position <= position,
            point => point.Position <= position,
            run => run.End > position,
            cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<EventRun> ReadFromHeightAsync(ulong height, CancellationToken cancellationToken = default)
    {
        Extent extent = _extent;
        ArgumentOutOfRangeException.ThrowIfLessThan(height, extent.Start.Height);
        return ReadAsync(
            extent,
            segment => segment.Start.Height <= height,
            point => point.Height < height,
            run => run.Height >= height,
            cancellationToken);
    }

    private async ValueTask WriteAsync(IStorageFile tail, IReadOnlyList<EventRun> runs)
    {
        // Clear the tail until the write succeeds, because a failed write may leave partial data that must not be appended to.
        _tail = null;
        try
        {
            tail = await RollWhenFullAsync(tail);
            DropOldest();
            uint seed = Last.Seed;
            List<ReadOnlyMemory<byte>> buffers = [];
            EventPoint end = _end;
            foreach (EventRun run in runs)
            {
                buffers.Add(EventRecord.HeaderOf(run, seed));
                buffers.Add(run.Bytes);
                end = new EventPoint(end.Offset + EventRecord.HeaderLength + run.Bytes.Length, run.End, run.Height);
            }

            await tail.WriteAsync(_end.Offset, buffers);
            _index.Add(Last, end);
            _end = end with { Height = end.Height + 1 };
            _extent = _extent with { Next = end.Position };
            _tail = tail;
        }
        catch
        {
            tail.Dispose();
            throw;
        }
    }

    private async ValueTask<IStorageFile> RollWhenFullAsync(IStorageFile tail)
    {
        if (_end.Offset < _segmentBytes)
            return tail;
        await tail.SyncAsync();
        IStorageFile next = await BeginSegmentAsync(new EventLogStart(_end.Position, _end.Height), _extent.Segments);
        tail.Dispose();
        return next;
    }

    private void DropOldest()
    {
        while (_extent.Segments is [_, var second, _, ..] all
            && (all.Count > MaxBytes / _segmentBytes || second.Start.Height <= TrimmedWith?.Start.Height))
        {
            IReadOnlyList<EventSegment> segments = _extent.Segments;
            _extent = _extent with { Segments = [.. segments.Skip(1)], Start = segments[1].Start };
            _device.Delete(segments[0].FileName);
            // Sync after each deletion, so that a power failure cannot leave a gap between segments.
            _device.SyncNames();
        }
    }

    /// <summary>Creates a segment after the given ones. Its header and name are durable before any run is written to it.</summary>
    private async ValueTask<IStorageFile> BeginSegmentAsync(EventLogStart start, IReadOnlyList<EventSegment> before)
    {
        EventSegment segment = new(_ledger, start);
        IStorageFile file = _device.Create(segment.FileName);
        try
        {
            await file.WriteAsync(0, [segment.ToBytes()]);
            await file.SyncAsync();
            _device.SyncNames();
        }
        catch
        {
            file.Dispose();
            throw;
        }

        _end = EventPoint.StartOf(segment);
        _extent = new Extent([.. before, segment], before.Count > 0 ? before[0].Start : start, start.Position);
        return file;
    }

    private void CloseTail()
    {
        _tail?.Dispose();
        _tail = null;
    }

    /// <summary>
    /// Returns the usable segments, oldest first, and deletes the others. An invalid header in the last segment means that its creation was
    /// interrupted. An invalid header in an earlier segment also invalidates all segments before it.
    /// </summary>
    private async ValueTask<List<EventSegment>> FindSegmentsAsync(CancellationToken cancellationToken)
    {
        List<string> names = [.. _device.List().Where(EventSegment.IsName)];
        List<EventSegment> segments = [];
        foreach (string name in names)
        {
            if (await ReadHeaderAsync(name, cancellationToken) is { } segment && segment.FileName == name && segment.Ledger == _ledger)
            {
                segments.Add(segment);
                continue;
            }

            if (name != names[^1])
                Remove(segments, 0);
            _device.Delete(name);
        }

        return segments;
    }

    private async ValueTask<EventSegment?> ReadHeaderAsync(string name, CancellationToken cancellationToken)
    {
        using IStorageFile file = _device.Open(name, FileAccess.Read);
        byte[] header = new byte[EventSegment.HeaderLength];
        int read = await file.ReadAsync(0, header, cancellationToken);
        return EventSegment.Read(header.AsSpan(0, read), Path.Combine(_device.Location, name));
    }

    /// <summary>
    /// Truncates the last segment at <paramref name="start"/> and resumes there. Returns false if its events do not reach that point.
    /// </summary>
    private async ValueTask<bool> CutAsync(List<EventSegment> segments, EventLogStart start, CancellationToken cancellationToken)
    {
        EventSegment last = segments[^1];
        IStorageFile file = _device.Open(last.FileName, FileAccess.ReadWrite);
        using EventWalk walk = new(file, last.Seed, EventPoint.StartOf(last));
        while (walk.Point.Position < start.Position && await walk.NextAsync(cancellationToken))
            _index.Add(last, walk.Point);
        if (walk.Point.Position != start.Position)
        {
            file.Dispose();
            return false;
        }

        if (file.Length > walk.Point.Offset)
            file.Truncate(walk.Point.Offset);
        _tail = file;
        _end = walk.Point with { Height = start.Height };
        _extent = new Extent([.. segments], segments[0].Start, start.Position);
        return true;
    }

    /// <summary>Deletes the segment files from the given index onward. Does nothing if the index is negative.</summary>
    private void Remove(List<EventSegment> segments, int from)
    {
        if (from < 0)
            return;
        foreach (EventSegment segment in segments.Skip(from))
            _device.Delete(segment.FileName);
        segments.RemoveRange(from, segments.Count - from);
        _device.SyncNames();
    }

    /// <summary>Reads all matching runs, starting at the last segment that begins before the first match.</summary>
    private async IAsyncEnumerable<EventRun> ReadAsync(
        Extent extent, Func<EventSegment, bool> beginsBefore, Func<EventPoint, bool> isBefore, Predicate<EventRun> isWanted,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IReadOnlyList<EventSegment> segments = extent.Segments;
        int first = Enumerable.Range(0, segments.Count).LastOrDefault(i => beginsBefore(segments[i]));
        for (int i = first; i < segments.Count; i++)
        {
            ulong end = i + 1 < segments.Count ? segments[i + 1].Start.Position : extent.Next;
            using IStorageFile file = _device.Open(segments[i].FileName, FileAccess.Read);
            using EventWalk walk = new(file, segments[i].Seed, _index.Find(segments[i], isBefore));
            while (walk.Point.Position < end)
            {
                if (!await walk.NextAsync(cancellationToken))
                    throw new EventLogDamagedException(
                        Path.Combine(_device.Location, file.Name),
                        $"event {walk.Point.Position}, at byte {walk.Point.Offset}, is corrupt");
                _index.Add(segments[i], walk.Point);
                if (isWanted(walk.Run))
                    yield return walk.Run with { Bytes = walk.Run.Bytes.ToArray() };
            }
        }
    }

    /// <summary>The state that readers see.</summary>
    private sealed record Extent(IReadOnlyList<EventSegment> Segments, EventLogStart Start, ulong Next);
}

/// <summary>
/// An event log is corrupt. If its folder and the snapshot and state folders are deleted, the next start rebuilds the log from the journal.
/// </summary>
internal sealed class EventLogDamagedException(string file, string what)
    : StorageException($"The event log is damaged: {file}: {what}. "
        + "Delete its folder and those of the snapshots and the state: the next start rebuilds it from the journal.")
{
    /// <summary>The path of the damaged file.</summary>
    public string File { get; } = file;
}

/// <summary>Reads and verifies the runs of one segment, and stops before the first invalid run.</summary>
internal sealed class EventWalk(IStorageFile file, uint seed, EventPoint start) : IDisposable
{
    private readonly FileWindow _window = new(file);

    /// <summary>The current position, just before the next run.</summary>
    public EventPoint Point { get; private set; } = start;

    /// <summary>The most recently read run. Its bytes are valid until the next read.</summary>
    public EventRun Run { get; private set; }

    /// <summary>Reads the next run. Returns false if there is no valid run at the current position.</summary>
    public async ValueTask<bool> NextAsync(CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> bytes = await _window.ReadAsync(Point.Offset, EventRecord.HeaderLength, cancellationToken);
        if (EventRecord.Read(bytes.Span) is not { } record || record.First != Point.Position || record.Height < Point.Height)
            return false;
        int length = EventRecord.HeaderLength + record.Length;
        bytes = await _window.ReadAsync(Point.Offset, length, cancellationToken);
        if (bytes.Length < length
            || EventRecord.SumOf(bytes.Span[..EventRecord.HeaderLength], bytes.Span[EventRecord.HeaderLength..], seed) != record.Sum)
            return false;
        Run = new EventRun(record.First, record.Count, record.Height, bytes[EventRecord.HeaderLength..]);
        Point = new EventPoint(Point.Offset + length, record.End, record.Height);
        return true;
    }

    public void Dispose() => _window.Dispose();
}

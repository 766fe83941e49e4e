using System.Buffers;
using System.Runtime.CompilerServices;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>
/// A journal that is stored in a folder. The folder contains segment files of records with chained checksums, a lock file, and a file that
/// records the durable head. A pruned journal also has a file with its beginning. One instance serves all writers and readers of a process,
/// and other instances can read while it grows. The format is described in <c>docs/spec/storage-format.md</c>.
/// </summary>
internal sealed partial class LocalLedgerJournal : ILedgerJournal
{
    private const string LockName = "lock";

    private readonly IStorageDevice _device;
    private readonly LocalJournalOptions _options;
    private readonly JournalIndex _index = new();
    private readonly AppendSignal _appended = new();
    private readonly JournalHeadFile _headFile;

    // Held while acquiring, appending or closing; guards every field below.
    private readonly SemaphoreSlim _writer = new(1, 1);
    private IDisposable? _lock;
    private JournalTail? _tail;
    private bool _isOutcomeUnknown;

    // The durable head while this instance is the writer, otherwise -1. It is read without the semaphore.
    private long _head = -1;

    // The segment that this instance appends to, otherwise -1. It is read without the semaphore too.
    private long _openSegment = -1;
    private volatile OpenFilePath? _openPath;
    private volatile bool _disposed;

    /// <summary>Creates a journal in the given folder, which is created if it does not exist. Nothing is read or locked yet.</summary>
    public LocalLedgerJournal(string folder, LocalJournalOptions? options = null) : this(new LocalDevice(folder), options) { }

    /// <summary>Creates a journal on the given device.</summary>
    public LocalLedgerJournal(IStorageDevice device, LocalJournalOptions? options = null)
    {
        _device = device;
        _options = options ?? new LocalJournalOptions();
        _headFile = new JournalHeadFile(device);
    }

    /// <inheritdoc/>
    public async ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default)
    {
        await _writer.WaitAsync(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (_tail is { } tail && !_isOutcomeUnknown)
                return tail.End.Position;
            // Recovery is heavy on disk and CPU, so it must not run on the caller's scheduler.
            return await Task.Run(() => RecoverAsync(cancellationToken).AsTask(), cancellationToken);
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <summary>Waits for any append in progress, closes the files and releases the lock.</summary>
    public async ValueTask DisposeAsync()
    {
        await _writer.WaitAsync();
        try
        {
            if (_disposed)
                return;
            _disposed = true;
            _appended.Set();
            _tail?.File.Dispose();
            _headFile.Dispose();
            _lock?.Dispose();
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<long> AppendAsync(
        long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records, CancellationToken cancellationToken = default)
    {
        JournalLimits.Check(records);
        await _writer.WaitAsync(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            long head = ThrowUnlessWriter();
            if (expectedPosition != head)
                throw new JournalConflictException(expectedPosition, head);
            if (records.Count == 0)
                return head;
            // Writing and syncing block, so keep them off the caller's thread.
            return await Task.Run(() => CommitAsync(head, records), CancellationToken.None);
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<JournalRecord> ReadAsync(long from, CancellationToken cancellationToken = default) =>
        ReadAsync(from, isUncached: false, cancellationToken);

    /// <summary>Reads the records from a position onward, optionally from the disk instead of the page cache.</summary>
    internal async IAsyncEnumerable<JournalRecord> ReadAsync(
        long from, bool isUncached, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(from);
        await foreach (JournalRecord record in ReadAsync(from, await GetHeadAsync(cancellationToken), isUncached, cancellationToken))
            yield return record;
    }

    /// <summary>
    /// Reads the records before position <c>head</c>, which must all be durable. Does not use the head file, which may be outdated after a
    /// power failure.
    /// </summary>
    internal async IAsyncEnumerable<JournalRecord> ReadAsync(
        long from, long head, bool isUncached, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (from >= head)
            yield break;
        if (!isUncached && IsDeleted() && await FindTailAsync(cancellationToken) is { } tail && from >= tail.Header.First)
        {
            await foreach (JournalRecord record in ReadSegmentAsync(tail.File, tail.Header.First, from, head, cancellationToken))
                yield return record;
            yield break;
        }

        // The files are listed again for each one, because the journal may be pruned meanwhile.
        while (from < head)
        {
            await foreach (JournalRecord record in ReadFileAsync(JournalLayout.Of(_device), from, head, isUncached, cancellationToken))
            {
                yield return record;
                from++;
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        long head = Volatile.Read(ref _head);
        return head >= 0 ? ValueTask.FromResult(head) : JournalFiles.FindHeadAsync(_device, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Task appended = _appended.Next;
            if (await GetHeadAsync(cancellationToken) > position)
                return;
            if (Volatile.Read(ref _head) >= 0)
                await appended.WaitAsync(cancellationToken);
            else
                await Task.Delay(_options.PollInterval, _options.Time, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async ValueTask ReleaseWriterAsync()
    {
        if (!_options.IsShared)
            return;
        // Wait for any append in progress, so that the next writer sees all of it.
        await _writer.WaitAsync();
        try
        {
            if (_disposed || _lock is null)
                return;
            _tail?.File.Dispose();
            _tail = null;
            _isOutcomeUnknown = false;
            // From now on, callers that wait for an append poll the files.
            Publish(-1);
            _lock.Dispose();
            _lock = null;
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <summary>Returns whether the segments extend beyond the head that readers see.</summary>
    internal async ValueTask<bool> IsHeadLaggingAsync(CancellationToken cancellationToken)
    {
        using JournalHeadFile headFile = new(_device);
        if (await headFile.ReadAsync(cancellationToken) is not { } head || JournalFiles.ListSegments(_device) is not [.., long last])
            return false;
        using IStorageFile file = _device.Open(JournalSegmentHeader.FileName(last), FileAccess.Read);
        return last > head.Segment || file.Length > head.Offset;
    }

    /// <summary>
    /// Returns whether the segment that this instance appends to was deleted or moved. Appends then still succeed, and this instance can
    /// still read that segment, but its records end with the process.
    /// </summary>
    internal bool IsDeleted() => _openPath?.IsGone() == true;

    /// <summary>Syncs the head file, so that after a power failure readers see this head even before a writer has run recovery.</summary>
    internal async ValueTask SyncHeadAsync()
    {
        if (!_device.List().Contains(JournalHeadFile.FileName))
            return;
        using IStorageFile file = _device.Open(JournalHeadFile.FileName, FileAccess.ReadWrite);
        await file.SyncAsync();
    }

    private async ValueTask<long> RecoverAsync(CancellationToken cancellationToken)
    {
        _lock ??= TakeLock();
        _tail?.File.Dispose();
        _tail = null;
        JournalPoint? durable = await _headFile.ReadAsync(cancellationToken);
        JournalLayout layout = JournalLayout.Of(_device);
        JournalTail? found = await new JournalRecovery(_device, _index, durable, layout).RunAsync(cancellationToken);
        JournalTail tail = layout.IsPruned && !(found?.End.Position > layout.First)
            ? await ContinueAfterAsync(layout, found)
            : found ?? await JournalTail.CreateAsync(_device, JournalSegmentHeader.Begin(_options.NewId()));
        _tail = tail;
        Volatile.Write(ref _first, layout.First);
        // Skip the write if the head file is current, so that the journal can be opened on a full disk.
        if (durable != tail.End)
        {
            await _headFile.WriteAsync(tail.End);
            await _headFile.SyncAsync();
        }
        DeleteObsoleteFiles();
        if (!IsWriter && _device.List().Contains(BeginningFile.TemporaryName))
            _device.Delete(BeginningFile.TemporaryName);
        _isOutcomeUnknown = false;
        Publish(tail.End.Position);
        return tail.End.Position;
    }

    private async ValueTask<JournalTail?> FindTailAsync(CancellationToken cancellationToken)
    {
        await _writer.WaitAsync(cancellationToken);
        JournalTail? tail = _tail;
        _writer.Release();
        return tail;
    }

    private IDisposable TakeLock()
    {
        try
        {
            return _device.Lock(LockName);
        }
        catch (DeviceLockedException exception)
        {
            throw new JournalLockedException(_device.Location, exception);
        }
    }

    private void Publish(long head)
    {
        long segment = _tail?.Header.First ?? -1;
        if (Interlocked.Exchange(ref _openSegment, segment) != segment && _device is LocalDevice)
            _openPath = segment < 0 ? null : new OpenFilePath(Path.Combine(_device.Location, JournalSegmentHeader.FileName(segment)));
        Volatile.Write(ref _head, head);
        _appended.Set();
    }

    private long ThrowUnlessWriter()
    {
        if (_isOutcomeUnknown)
            throw new JournalUnknownOutcomeException(Volatile.Read(ref _head));
        return _tail?.End.Position ?? throw new InvalidOperationException("Acquire the writer before the first append.");
    }

    private async Task<long> CommitAsync(long head, IReadOnlyList<ReadOnlyMemory<byte>> records)
    {
        // Any exception before the last step has succeeded leaves the outcome unknown.
        _isOutcomeUnknown = true;
        try
        {
            JournalTail tail = await RollWhenFullAsync(_tail!.Value);
            JournalPoint end = await WriteAsync(tail, records);
            await tail.File.SyncAsync();
            await _headFile.WriteAsync(end);
            _index.Add(end);
            _tail = tail with { End = end };
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw DiskFull.Is(ex) && await TryCutAsync(head)
                ? new JournalFullException(_device.Location, ex)
                : new JournalUnknownOutcomeException(head, ex);
        }
        _isOutcomeUnknown = false;
        Publish(head + records.Count);
        return head + records.Count;
    }

    /// <summary>
    /// Removes a partial append after the disk filled up. Returns false if that fails or some of the records were stored.
    /// </summary>
    private async ValueTask<bool> TryCutAsync(long head)
    {
        try
        {
            _isOutcomeUnknown = await RecoverAsync(CancellationToken.None) != head;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            _isOutcomeUnknown = true;
        }
        return !_isOutcomeUnknown;
    }

    private async ValueTask<JournalTail> RollWhenFullAsync(JournalTail tail)
    {
        if (tail.End.Offset < Math.Max(_options.SegmentBytes, JournalSegmentHeader.Length + 1))
            return tail;
        JournalTail next = await JournalTail.CreateAsync(_device, tail.Header.Next(tail.End));
        _tail = next;
        tail.File.Dispose();
        return next;
    }

    /// <summary>Writes all records with one vectored write. Only the headers are copied.</summary>
    private static async ValueTask<JournalPoint> WriteAsync(JournalTail tail, IReadOnlyList<ReadOnlyMemory<byte>> records)
    {
        byte[] headers = ArrayPool<byte>.Shared.Rent(records.Count * JournalRecordHeader.Size);
        try
        {
            uint seed = tail.Header.Seed;
            var buffers = new List<ReadOnlyMemory<byte>>(records.Count * 2);
            JournalPoint point = tail.End;
            for (int i = 0; i < records.Count; i++)
            {
                Memory<byte> bytes = headers.AsMemory(i * JournalRecordHeader.Size, JournalRecordHeader.Size);
                JournalRecordHeader header = JournalRecordHeader.Next(point.Chain, point.Position, tail.End.Position, records[i].Span);
                header.Write(bytes.Span, seed);
                buffers.Add(bytes);
                if (!records[i].IsEmpty)
                    buffers.Add(records[i]);
                point = point.After(header);
            }
            await tail.File.WriteAsync(tail.End.Offset, buffers);
            return point;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(headers);
        }
    }

    /// <summary>Reads the records from a position to the end of its file. Returns none if the layout is outdated.</summary>
    private async IAsyncEnumerable<JournalRecord> ReadFileAsync(
        JournalLayout layout, long from, long head, bool isUncached, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (from > 0 && from < layout.First)
            throw new JournalPrunedException(from, layout.First);
        if (from < layout.FirstInSegments)
        {
            using IStorageFile? beginning = TryOpen(BeginningFile.Name(layout.First), layout);
            if (beginning is not null)
                yield return await BeginningFile.ReadRecordAsync(_device, beginning, layout.First, from, cancellationToken);
            yield break;
        }

        // The segment that holds `from` is the last that begins at or before it.
        int index = layout.Segments.FindLastIndex(segment => segment <= from);
        if (index < 0 && JournalLayout.Of(_device).First == layout.First)
            throw new JournalCorruptedException(_device.Location, 0, $"the segment with record {from} is missing");
        using IStorageFile? opened = index < 0 ? null : TryOpen(JournalSegmentHeader.FileName(layout.Segments[index]), layout);
        if (opened is null)
            yield break;
        long end = index + 1 < layout.Segments.Count ? Math.Min(layout.Segments[index + 1], head) : head;
        IStorageFile file = isUncached ? new UncachedFile(opened) : opened;
        await foreach (JournalRecord record in ReadSegmentAsync(file, layout.Segments[index], from, end, cancellationToken))
            yield return record;
    }

    private async IAsyncEnumerable<JournalRecord> ReadSegmentAsync(
        IStorageFile file, long segment, long from, long end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await JournalFiles.ReadHeaderAsync(_device, file, cancellationToken) is not { } header || header.First != segment)
            throw JournalFiles.Corrupted(_device, file, 0, "the segment's header is incomplete or damaged");
        (JournalPoint? before, JournalPoint? behind) = _index.Find(segment, from);
        JournalPoint start = await JournalSearch.ApproachAsync(
            file, header.Seed, before ?? JournalPoint.StartOf(header),
            behind ?? new JournalPoint(segment, file.Length, end, Chain: 0), from, cancellationToken);
        using var walk = new JournalWalk(file, header.Seed, start);
        while (walk.Point.Position < end)
        {
            long position = walk.Point.Position;
            if (!await walk.NextAsync(cancellationToken))
            {
                string what = walk.Flaw ?? $"records {position} to {end - 1} had been acknowledged and are missing";
                throw JournalFiles.Corrupted(_device, file, walk.Point.Offset, what);
            }
            _index.Add(walk.Point);
            if (position >= from)
                yield return new JournalRecord(position, walk.Record.ToArray());
        }
        if (segment != Volatile.Read(ref _openSegment))
            await CheckNextAsync(walk.Point, cancellationToken);
    }

    /// <summary>Checks that the segment that starts at this point, if any, continues the checksum chain.</summary>
    private async ValueTask CheckNextAsync(JournalPoint end, CancellationToken cancellationToken)
    {
        JournalLayout layout = JournalLayout.Of(_device);
        if (end.Position == end.Segment || !layout.Segments.Contains(end.Position))
            return;
        using IStorageFile? file = TryOpen(JournalSegmentHeader.FileName(end.Position), layout);
        if (file is null)
            return;
        // A segment that is still being created is checked by the next read.
        if (await JournalFiles.ReadHeaderAsync(_device, file, cancellationToken) is { } next && next.Chain != end.Chain)
            throw JournalFiles.Corrupted(_device, file, 0, "the segment does not continue the one before it");
    }
}

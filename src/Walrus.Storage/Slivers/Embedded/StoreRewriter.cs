using System.Threading.Channels;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>
/// Compacts the log to reclaim space that erasing cannot free: blocks that hold a few live records among erased ones, and segments that
/// contain only deletion records. Live records are appended to the log again, and the originals become ordinary garbage, so one of the two
/// copies is always durable.
/// </summary>
internal sealed class StoreRewriter : IAsyncDisposable
{
    // The delay before compaction starts. It is needed because the deletions from one expiry sweep are spread over many flushes.
    private static readonly TimeSpan RewritePause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PauseCheck = TimeSpan.FromSeconds(1);

    // Each record is charged this many extra bytes, to account for its lookup.
    private const int BytesPerRecord = 1 << 10;

    private readonly Channel<bool> _erased =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly SemaphoreSlim _onePass = new(1, 1);
    private readonly CancellationTokenSource _closing = new();
    private readonly StoreWriter _writer;
    private readonly EmbeddedStoreOptions _options;
    private readonly Task _rewriting;
    private long _rewrittenBytes;

    public StoreRewriter(StoreWriter writer, EmbeddedStoreOptions options)
    {
        _writer = writer;
        _options = options;
        writer.MaintenanceDue += () => _erased.Writer.TryWrite(true);
        _rewriting = Task.Run(RewriteWhenErasedAsync);
    }

    /// <summary>The number of bytes copied since the store was opened.</summary>
    public long RewrittenBytes => Interlocked.Read(ref _rewrittenBytes);

    /// <inheritdoc cref="IDiskStore.IsPaused"/>
    public bool IsPaused { get; set; }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _rewriting;
        _closing.Dispose();
    }

    /// <summary>Rewrites every segment that is worth compacting, and removes segments that contain only deletion records.</summary>
    public async Task RewriteAsync(CancellationToken cancellationToken)
    {
        if (_writer.Log.Broken is not null)
            return;
        await _onePass.WaitAsync(cancellationToken);
        try
        {
            var pace = new ReadPace(
                new ScrubOptions { BytesPerSecond = _options.RewriteBytesPerSecond, BytesPerEntry = BytesPerRecord, Time = _options.Time });
            HashSet<LogSegment> rewritten = [];
            while (await ChooseAsync(rewritten) is { } segment)
            {
                rewritten.Add(segment);
                await CopyLiveAsync(segment, pace, cancellationToken);
            }
            do
                await ReleaseAsync(cancellationToken);
            while (await RebuildWrongIndexAsync(cancellationToken));
        }
        finally
        {
            _onePass.Release();
        }
    }

    private async Task RewriteWhenErasedAsync()
    {
        // Run an initial pass, for garbage that was left by an earlier process or by a release without a rewriter.
        _erased.Writer.TryWrite(true);
        TimeSpan never = Timeout.InfiniteTimeSpan;
        await using ITimer retry = _options.Time.CreateTimer(_ => _erased.Writer.TryWrite(true), state: null, never, never);
        try
        {
            while (await _erased.Reader.WaitToReadAsync(_closing.Token))
            {
                await Task.Delay(RewritePause, _options.Time, _closing.Token);
                _erased.Reader.TryRead(out _);
                bool isDone = await TryRewriteAsync() && !_writer.Log.Snapshot().Any(static segment => segment.IsPostponed);
                retry.Change(isDone ? never : RetryPause, never);
            }
        }
        catch (OperationCanceledException)
        {
            // The store is being closed. One of the two copies of each copied record is garbage.
        }
    }

    private async Task<bool> TryRewriteAsync()
    {
        try
        {
            await RewriteAsync(_closing.Token);
            return true;
        }
        catch (Exception ex)
            when (ex is StorageException or IOException or UnauthorizedAccessException or IndexFailedException
                or ObjectDisposedException)
        {
            // Writers already report a full or failing disk. After a wipe, the old segments no longer exist.
            return false;
        }
    }

    private async Task<LogSegment?> ChooseAsync(HashSet<LogSegment> except)
    {
        List<SegmentCost> costs = [];
        await _writer.Queue.RunAsync(async () => costs = await _writer.Index.QueryInOrderAsync(contents => CostsOf(contents, except)));
        return SegmentChoice.FindNext(costs, _options.SegmentBytes);
    }

    private List<SegmentCost> CostsOf(IndexContents contents, HashSet<LogSegment> except)
    {
        SliverLog log = _writer.Log;
        uint open = log.DurablePoint.Segment;
        return [.. log.Snapshot().Select(segment => new SegmentCost(
            segment, contents.UseOf(segment.Number).LiveBytes, log.Sizes.Of(segment.Number),
            MayGo: segment.Number < open && !except.Contains(segment)))];
    }

    /// <summary>Copies a segment's live records. The final flush removes the segment.</summary>
    private async Task CopyLiveAsync(LogSegment segment, ReadPace pace, CancellationToken cancellationToken)
    {
        SliverLog log = _writer.Log;
        using var walk = new LogWalk(segment, log.Seed, 0);
        var copies = new List<RecordCopy>();
        long bytes = 0;
        try
        {
            while (await walk.NextAsync(cancellationToken))
            {
                await WaitWhilePausedAsync(cancellationToken);
                if (await ReadIfLiveAsync(segment, walk, log.Seed, cancellationToken) is not { } copy)
                    continue;
                copies.Add(copy);
                bytes += walk.Location.Range.Length;
                if (bytes < _options.BatchBytes && copies.Count < WriteQueue.BatchCountMax)
                    continue;
                await AppendCopiesAsync(log, copies);
                await pace.KeepAsync(bytes, copies.Count, cancellationToken);
                (copies, bytes) = ([], 0);
            }
            await AppendCopiesAsync(log, copies);
        }
        catch (IOException)
        {
            ReportDamage(segment);
            throw;
        }
        finally
        {
            copies.ForEach(static copy => copy.Dispose());
            // Flush even after a failure. On a full disk, freeing the originals of the copied records makes room for the remaining copies.
            await _writer.FlushAsync();
        }
    }

    private async ValueTask<RecordCopy?> ReadIfLiveAsync(LogSegment segment, LogWalk walk, uint seed, CancellationToken cancellationToken)
    {
        if (!IsLive(walk))
            return null;
        RecordCopy? copy = await RecordCopy.ReadAsync(segment, walk, seed, cancellationToken);
        if (copy is null && IsLive(walk))
            ReportDamage(segment);
        return copy;
    }

    /// <summary>
    /// Increments the damage count, which triggers a scrub. The scrub finds the affected entries and queues them for healing.
    /// </summary>
    private void ReportDamage(LogSegment segment)
    {
        if (!segment.IsReportedDamaged)
            _writer.CountDamaged(1);
        segment.IsReportedDamaged = true;
    }

    private bool IsLive(LogWalk walk) =>
        _writer.Index.Query(walk, static (contents, walk) => contents.Catalog.IsLive(walk.Header, walk.Location));

    private async ValueTask WaitWhilePausedAsync(CancellationToken cancellationToken)
    {
        while (IsPaused)
            await Task.Delay(PauseCheck, _options.Time, cancellationToken);
    }

    private async Task AppendCopiesAsync(SliverLog log, List<RecordCopy> copies)
    {
        List<LogEntry> entries = await RecordCopy.AppendAsync(_writer, log, copies);
        Interlocked.Add(ref _rewrittenBytes, entries.Sum(static entry => (long)entry.HeaderLength + entry.Payload.Length));
        copies.ForEach(static copy => copy.Dispose());
    }

    /// <summary>
    /// Frees the space that flushes could not free, including segments that are kept only for their deletion records. Such a segment can be
    /// removed once the records that it deletes cannot reappear, even after a power failure.
    /// </summary>
    private async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        SliverLog log = _writer.Log;
        List<LogSegment> blocking = [];
        await ReclaimAsync();
        await _writer.Queue.RunAsync(async () => blocking = await _writer.Index.QueryInOrderAsync(FindBlocking), cancellationToken);
        foreach (LogSegment segment in blocking.Where(static segment => segment.HasUnsyncedHoles))
        {
            await WaitWhilePausedAsync(cancellationToken);
            await segment.SyncHolesAsync();
        }
        if (blocking.Count > 0)
            await ReclaimAsync();

        ValueTask ReclaimAsync() => _writer.Queue.RunAsync(
            () => _writer.Index.ReclaimAsync(reclaim => reclaim.RunAgainAsync(_writer.Log.DurablePoint)), cancellationToken);

        List<LogSegment> FindBlocking(IndexContents contents)
        {
            List<LogSegment> found = new LogReclaim(log, contents).FindBlocking(log.DurablePoint);
            // Earlier releases may have left deleted records behind. Only a scan of the log can confirm that they are dead.
            foreach (LogSegment segment in found)
                segment.ContradictsIndex |= contents.UseOf(segment.Number).HasUnerased;
            return found;
        }
    }

    /// <summary>
    /// Rebuilds the index if a segment has records that are missing from the index. Returns true if the index was rebuilt.
    /// </summary>
    private async Task<bool> RebuildWrongIndexAsync(CancellationToken cancellationToken)
    {
        LogSegment[] causes = [.. _writer.Log.Snapshot().Where(static segment => segment.ContradictsIndex && !segment.HasCausedRebuild)];
        if (causes is [])
            return false;
        await WaitWhilePausedAsync(cancellationToken);
        await _writer.RebuildIndexAsync(cancellationToken);
        Array.ForEach(causes, static segment => segment.HasCausedRebuild = true);
        return true;
    }
}

/// <summary>The live bytes of a segment, and its size on the disk.</summary>
/// <param name="LiveBytes">The size of the segment's live records.</param>
/// <param name="AllocatedBytes">The disk space that the segment uses.</param>
/// <param name="MayGo">Whether the segment may be rewritten, because it is closed and fully durable.</param>
internal readonly record struct SegmentCost(LogSegment Segment, long LiveBytes, long AllocatedBytes, bool MayGo);

/// <summary>
/// Chooses the segments that are worth rewriting. A rewrite copies a segment's live records to the end of the log, so that the segment can
/// be removed.
/// </summary>
internal static class SegmentChoice
{
    // The target disk space per byte of live records. With record headers, this comes to 1.3 times the stored data plus one segment.
    private const double SpaceMax = 1.2;

    // A segment is cheap to rewrite if at most a twelfth of it is live. That keeps the total of all rewrites, including repeated ones,
    // below a tenth of the stored data.
    private const int CheapShare = 12;

    // The space that any file can waste because its size is rounded up to whole blocks.
    private const long WasteMin = 8 << 10;

    /// <summary>
    /// Returns the segment that frees the most space per byte copied, or null if none is worth rewriting. Expensive segments are chosen
    /// only while the store exceeds its space target.
    /// </summary>
    public static LogSegment? FindNext(IReadOnlyList<SegmentCost> segments, long segmentBytes)
    {
        bool isOver = IsOver(segments, segmentBytes);
        return segments
            .Where(cost => cost is { MayGo: true, LiveBytes: > 0 } && cost.AllocatedBytes > cost.LiveBytes * SpaceMax + WasteMin)
            .Where(cost => isOver || IsCheap(cost))
            .OrderByDescending(static cost => (double)cost.AllocatedBytes / cost.LiveBytes)
            .Select(static cost => cost.Segment)
            .FirstOrDefault();

        // The first comparison avoids opening most segments to get their length.
        bool IsCheap(SegmentCost cost) => cost.LiveBytes <= segmentBytes / CheapShare && cost.LiveBytes <= cost.Segment.End / CheapShare;
    }

    /// <summary>Returns whether the store exceeds its space target.</summary>
    private static bool IsOver(IReadOnlyList<SegmentCost> segments, long segmentBytes) =>
        segments.Sum(static cost => cost.AllocatedBytes) > segments.Sum(static cost => cost.LiveBytes) * SpaceMax + segmentBytes / 2;
}

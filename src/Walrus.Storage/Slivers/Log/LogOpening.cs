using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// Opens a store's lock, identity file, segments and index. If the disk is not writable, opens the store read-only and records the reason.
/// Old segments that the index covers are not opened, because the scrub checks them.
/// </summary>
internal sealed class LogOpening(IStorageDevice device, string? indexFolder, EmbeddedStoreOptions options)
{
    // The number of newest segments that are checked before the index is opened, so that a store in a newer format is rejected without
    // being modified.
    private const int NewestSegments = 8;

    // Segments with a damaged header. Each record identifies its own store and position, so no data is lost and the damage is only counted.
    private readonly List<LogSegment> _headless = [];
    private IDisposable? _lock;
    private string? _unwritable;
    private long _damaged;

    public async ValueTask<OpenedLog> RunAsync(CancellationToken cancellationToken)
    {
        List<LogSegment> segments = [];
        IndexContents? contents = null;
        try
        {
            TakeLock();
            Guid storeId = await new StoreIdentity(device, options.NewId).FindOrCreateAsync(OnIdentityDamaged, cancellationToken);
            var log = new SliverLog(device, options, storeId);
            segments.AddRange(ListSegments(log.Sizes));
            uint newest = segments.Count > NewestSegments ? segments[^NewestSegments].Number : 0;
            await InspectAsync(segments, newest, storeId, cancellationToken);
            var files = new IndexFiles(indexFolder);
            var opening = new IndexOpening(files, segments, _headless, storeId)
            {
                BeforeWalk = first => InspectAsync(segments, first, storeId, cancellationToken),
            };
            contents = await opening.OpenAsync(cancellationToken);
            foreach (LogSegment segment in segments)
                log.Sizes.Add(segment, saved: segment.IsInspected ? 0 : contents.UseOf(segment.Number).AllocatedBytes);
            log.Adopt(segments, opening.Recovery.Durable);
            await SettleAsync(log, contents, opening.Recovery.Torn);
            return new OpenedLog(
                _lock, log, files, contents, _damaged + opening.Recovery.Damaged, opening.Recovery.CutBytes, opening.WasRebuilt,
                opening.LacksSegments);
        }
        catch
        {
            contents?.Dispose();
            segments.ForEach(segment => segment.File.Dispose());
            _lock?.Dispose();
            throw;
        }
    }

    private void OnIdentityDamaged() => _damaged++;

    private void TakeLock()
    {
        try
        {
            _lock = device.Lock(LogFormat.LockFile);
        }
        catch (DeviceLockedException exception)
        {
            throw new StoreLockedException(device.Location, exception);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // If the lock file cannot be written, no other process can write to this disk either.
            _unwritable = ex.Message;
        }
    }

    private IEnumerable<LogSegment> ListSegments(SegmentSizes sizes)
    {
        foreach (string name in device.List())
        {
            if (LogFormat.TryParseName(name, out uint number))
                yield return new LogSegment(new SegmentFile(device, number, sizes), number, end: null);
        }
    }

    /// <summary>Reads the length and header of each segment from <paramref name="first"/> onward that is not inspected yet.</summary>
    private async ValueTask InspectAsync(List<LogSegment> segments, uint first, Guid storeId, CancellationToken cancellationToken)
    {
        foreach (LogSegment segment in segments.FindAll(segment => segment.Number >= first && !segment.IsInspected))
        {
            segment.End = segment.Synced = segment.File.Length;
            _unwritable ??= ((SegmentFile)segment.File).ReadOnlyCause;
            if (await HasHeaderAsync(segment, storeId, cancellationToken))
                continue;
            if (segment.End > LogFormat.HeaderLength)
                _headless.Add(segment);
            else
                DropTorn(segments, segment);
        }
    }

    private async ValueTask<bool> HasHeaderAsync(LogSegment segment, Guid storeId, CancellationToken cancellationToken)
    {
        byte[] header = new byte[LogFormat.HeaderLength];
        int read = await segment.File.ReadAsync(0, header, cancellationToken);
        string path = Path.Combine(device.Location, segment.File.Name);
        bool isWhole = LogFormat.TryRead(header.AsSpan(0, read), path, segment.Number, out Guid owner);
        if (isWhole && owner != storeId)
            throw new StorageFormatException($"{path} belongs to sliver store {owner}, not to {storeId} in whose folder it lies.");
        segment.TakesBundles = isWhole && LogFormat.VersionOf(header) == LogFormat.Version;
        return isWhole;
    }

    /// <summary>Deletes a segment whose creation was interrupted by a crash. It has an incomplete header and no records.</summary>
    private void DropTorn(List<LogSegment> segments, LogSegment torn)
    {
        segments.Remove(torn);
        torn.File.Dispose();
        TryWrite(() => device.Delete(torn.File.Name));
    }

    /// <summary>Truncates the torn tail, erases incompletely written records, and makes the rest durable.</summary>
    private async ValueTask SettleAsync(SliverLog log, IndexContents contents, List<LogRange> torn)
    {
        if (log.Snapshot() is [.., LogSegment last] && last.File.Length > last.End)
            TryWrite(() => last.File.Truncate(last.End));
        log.Broken = _unwritable;
        if (log.Broken is not null)
            return;
        try
        {
            foreach (LogSegment segment in _headless)
                await log.MendHeaderAsync(segment);
            await log.EraseAsync(torn);
            LogPoint durable = await log.SyncAsync();
            await new LogReclaim(log, contents).RunAsync(durable);
            log.SetDurable(durable);
            contents.PersistIfNew();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or StoreUnwritableException)
        {
            log.Broken = ex.Message;
        }
        catch (IndexFailedException)
        {
            // The first query of the index will also fail, which triggers a rebuild.
            log.SetDurable(contents.State.Durable);
        }
    }

    private void TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            _unwritable ??= ex.Message;
        }
    }
}

/// <summary>The open files of a store, and its up-to-date index.</summary>
/// <param name="Lock">The lock, or null if the disk is not writable.</param>
/// <param name="Log">The segments.</param>
/// <param name="Files">The folders of the index.</param>
/// <param name="Damaged">The number of damaged ranges that were found.</param>
/// <param name="CutBytes">The number of bytes that were discarded because they were incompletely written.</param>
/// <param name="WasRebuilt">Whether an existing index was rebuilt because it was damaged or did not match the log.</param>
/// <param name="LacksSegments">Whether segments with live records are known to be gone.</param>
internal sealed record OpenedLog(
    IDisposable? Lock, SliverLog Log, IndexFiles Files, IndexContents Contents, long Damaged, long CutBytes, bool WasRebuilt,
    bool LacksSegments);

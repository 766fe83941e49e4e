using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>
/// Decides what happens to a log entry that cannot be read. If the disk is failing, the store stops writing and keeps all entries. An entry
/// with a corrupt payload is deleted. If only its header is damaged, the entry is appended to the log again. Any other unreadable entry
/// stays on the disk, but is hidden from readers until healing replaces it. The list of hidden entries is kept in memory.
/// </summary>
internal sealed class ReadFailures(IStorageDevice device, StoreWriter writer)
{
    // Read errors are reported as widespread once they affect 64 MiB, or half of a small store.
    private const long WidespreadBytes = 64 << 20;

    private readonly ConcurrentDictionary<BlobId, bool> _damagedBlobs = new();
    private readonly ConcurrentDictionary<uint, bool> _segmentsWithErrors = new();
    private long _unreadableBytes;
    private int _retries;
    private volatile string? _problem;

    /// <inheritdoc cref="ILocalStore.ReadProblem"/>
    public string? Problem => _problem;

    /// <inheritdoc cref="ILocalStore.SegmentsWithErrors"/>
    public int SegmentsWithErrors => _segmentsWithErrors.Count;

    /// <summary>
    /// Records an I/O error for a whole segment. Use it when a read covered several entries, so the damaged entry is unknown.
    /// </summary>
    public void RecordError(uint segment) => _segmentsWithErrors[segment] = true;

    /// <inheritdoc cref="ILocalStore.TakeDamagedBlobs"/>
    public BlobId[] TakeDamagedBlobs() => [.. _damagedBlobs.Keys.Where(blob => _damagedBlobs.TryRemove(blob, out _))];

    /// <summary>
    /// Checks an entry for damage after a failed read. The check cannot be canceled, because a failing disk is so slow that most callers
    /// would cancel before any damage was found.
    /// </summary>
    /// <returns>Null if a retry may succeed, because the entry has moved or the error was transient.</returns>
    /// <exception cref="StoreUnreachableException">The disk is failing.</exception>
    public async ValueTask<SliverCorruptedException?> ExamineAsync(EntryKey key, LogLocation location)
    {
        try
        {
            if (writer.Index.Find(key) != location)
                return null;
            await RequireWorkingDiskAsync(location.Segment);
            return await ReadAgainAsync(key, location);
        }
        catch (ObjectDisposedException) when (writer.Log.Find(location.Segment) is null)
        {
            // The segment was removed after the lookup.
            return null;
        }
    }

    /// <inheritdoc cref="ILocalStore.RetryUnreadableAsync"/>
    public async ValueTask RetryHiddenAsync(BlobId blob)
    {
        // Stop at the first unreadable entry, because reading a bad sector can take seconds. Start at a random entry. Otherwise every call
        // would stop at the same bad entry, and the entries after it would never be retried.
        EntryKey[] hidden = [.. writer.Hidden.Of(blob)];
        int first = hidden is [] ? 0 : (int)((uint)HashCode.Combine(Interlocked.Increment(ref _retries)) % hidden.Length);
        foreach (EntryKey key in hidden[first..].Concat(hidden[..first]))
        {
            if (writer.Index.Find(key) is not { } location || !await CanReadAsync(key, location))
                return;
            await writer.UnhideAsync(key);
        }
    }

    private async ValueTask<bool> CanReadAsync(EntryKey key, LogLocation location)
    {
        try
        {
            SliverLog log = writer.Log;
            using PooledPayload? payload = log.Find(location.Segment) is { } segment
                ? await LogRecords.ReadAsync(segment, key, location, log.Seed, CancellationToken.None)
                : null;
            return payload is not null;
        }
        catch (Exception ex) when (ex is IOException or StoreUnreachableException)
        {
            return false;
        }
    }

    /// <summary>Distinguishes a bad sector from a failing disk by reading file headers without the page cache.</summary>
    /// <exception cref="StoreUnreachableException">Neither the segment's header nor the store's identity can be read.</exception>
    private async ValueTask RequireWorkingDiskAsync(uint segment)
    {
        SliverLog log = writer.Log;
        if (await FindProbeErrorAsync(segment) is not { } error)
            return;
        if (await FindProbeErrorAsync(number: 0) is null)
            return;

        string reason = $"The disk of {device.Location} cannot be read: {error.Message}";
        if (!IsLimitOfProcess(error))
            await writer.FailAsync(log, reason);
        throw new StoreUnreachableException(reason, error);
    }

    // errno ENOMEM, ENFILE and EMFILE.
    private static bool IsLimitOfProcess(Exception error) => error is UnauthorizedAccessException or { HResult: 12 or 23 or 24 };

    private async ValueTask<SliverCorruptedException?> ReadAgainAsync(EntryKey key, LogLocation location)
    {
        SliverLog log = writer.Log;
        bool isCorrupt = false;
        IOException? cause = null;
        try
        {
            if (log.Find(location.Segment) is { } segment)
            {
                segment.File.Uncache(location.Record.Offset, location.Range.Length);
                using PooledPayload? payload = await LogRecords.ReadAsync(segment, key, location, log.Seed, CancellationToken.None);
                if (payload is not null)
                    return null;
                isCorrupt = await HasHeaderAsync(segment, key, location);
                if (!isCorrupt && await TryRescueAsync(key, location))
                    return null;
            }
        }
        catch (IOException exception)
        {
            cause = exception;
        }

        bool isDropped = isCorrupt ? await writer.DeleteCorruptAsync(key, location) : await writer.HideAsync(key, location);
        if (!isDropped)
            return null;
        _damagedBlobs[key.Blob] = true;
        if (cause is not (null or FileNotFoundException))
            CountUnreadable(location.Length);
        return key.Corrupted(cause);
    }

    private async ValueTask<bool> TryRescueAsync(EntryKey key, LogLocation location)
    {
        try
        {
            return await writer.RescueAsync(key.Blob, [new IndexRow(key.Slot, location)]) > 0;
        }
        catch (StoreUnwritableException)
        {
            return false;
        }
    }

    private void CountUnreadable(int bytes)
    {
        long unreadable = Interlocked.Add(ref _unreadableBytes, bytes);
        long stored = writer.Index.Query(0, static (contents, _) => contents.State.LiveBytes);
        if (unreadable >= Math.Min(stored / 2, WidespreadBytes) || writer.Hidden.IsFull)
            _problem = $"The disk of {device.Location} gives read errors in large parts.";
    }

    /// <summary>
    /// Returns whether the entry's header is at its indexed location. If not, the index may be wrong rather than the payload.
    /// </summary>
    private async ValueTask<bool> HasHeaderAsync(LogSegment segment, EntryKey key, LogLocation location)
    {
        LogRecordHeader? header =
            await LogRecords.ReadHeaderAsync(segment, location.Record, key.Blob, location.Bundle, writer.Log.Seed, CancellationToken.None);
        return header is { Kind: LogRecordKind.Put } put && put.Key == key && put.PayloadLength == location.Length;
    }

    /// <summary>
    /// Reads the header of a segment, or the identity file if the number is 0. Returns the error, or null if the header is intact.
    /// </summary>
    private async ValueTask<Exception?> FindProbeErrorAsync(uint number)
    {
        string name = number == 0 ? LogFormat.IdentityFile : LogFormat.SegmentName(number);
        try
        {
            using IStorageFile file = device.Open(name, FileAccess.Read);
            file.Uncache(0, Environment.SystemPageSize);
            byte[] header = new byte[LogFormat.HeaderLength];
            int read = await file.ReadAsync(0, header, CancellationToken.None);
            bool isIntact = LogFormat.TryRead(header.AsSpan(0, read), name, number, out Guid owner) && owner == writer.Log.StoreId;
            return isIntact ? null : new IOException($"It returns wrong bytes for {name}.");
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return ex;
        }
    }
}

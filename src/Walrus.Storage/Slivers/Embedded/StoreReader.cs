using System.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>Reads payloads by position on any thread. It uses the write queue only to handle damage.</summary>
internal sealed class StoreReader(StoreWriter writer, ReadFailures failures)
{
    // Gaps below this size are included in the read, because that is cheaper than a separate read.
    private const int MinSeekBytes = 16 << 10;

    // Adjacent slivers share a read and a buffer up to this size, which fits in one huge page when rounded to 4 KiB pages.
    private const int MaxRunBytes = (2 << 20) - (8 << 10);

    // Headers are not cached in advance for blobs below this size, because reading them takes only one or two reads.
    private const int MinCachedBlobBytes = 128 << 10;

    // Linux truncates a longer read-ahead hint to the disk's maximum request size.
    private const int MaxPrefetchBytes = 1 << 20;

    /// <summary>Reads and verifies one entry. Returns null if it is not stored.</summary>
    /// <exception cref="SliverCorruptedException">The entry is damaged or unreadable, and is now reported as missing.</exception>
    /// <exception cref="StoreUnreachableException">The disk is failing.</exception>
    public async ValueTask<IMemoryOwner<byte>?> ReadAsync(EntryKey key, CancellationToken cancellationToken)
    {
        while (Find(key) is { } location)
        {
            if (await TryReadEntryAsync(key, location, cancellationToken) is { } bytes)
                return bytes;
            if (await failures.ExamineAsync(key, location) is { } damage)
                throw damage;
        }
        return null;
    }

    /// <summary>Returns the location of an entry, or null if it is not stored or is hidden.</summary>
    public LogLocation? Find(EntryKey key) => writer.Hidden.Contains(key) ? null : writer.Index.Find(key);

    /// <summary>
    /// Reads the headers of a large blob into the page cache. Erasing the blob reads them again on the writer, which blocks uploads.
    /// </summary>
    public async ValueTask CacheHeadersAsync(BlobId blob, CancellationToken cancellationToken)
    {
        List<IndexRow> rows = writer.Index.Query(blob, static (contents, blob) => contents.Catalog.EntriesOf(blob));
        if (rows.Sum(static row => (long)row.Location.Length) < MinCachedBlobBytes)
            return;
        byte[] page = new byte[FileWindow.BytesAfterJump];
        try
        {
            foreach (LogPoint header in rows.Select(static row => row.Location.Record).Order())
            {
                if (await TryReadAsync(header.Segment, file => file.ReadAsync(header.Offset, page, cancellationToken)) == 0)
                    return;
            }
        }
        catch (StoreUnreachableException)
        {
            // The blob can be deleted even if a segment cannot be opened. Its erasure is then postponed.
        }
    }

    /// <summary>Reads slivers, combining the reads of adjacent ones. Skips slivers that are damaged, missing or have just moved.</summary>
    public async ValueTask ReadRunsAsync(IReadOnlyList<SliverKey> keys, StoredSlivers slivers, CancellationToken cancellationToken)
    {
        List<WantedSliver> wanted = Locate(keys);
        List<LogRange> ranges = wanted.ConvertAll(static sliver => sliver.Location.Range);
        List<Task> reads = [];
        for (int first = 0, next; first < wanted.Count; first = next)
        {
            LogRange run = RunFrom(ranges, first, MaxRunBytes, out next);
            reads.Add(ReadRunAsync(run, wanted[first..next]));
        }

        await Task.WhenAll(reads);

        async Task ReadRunAsync(LogRange run, List<WantedSliver> neighbours)
        {
            if (await TryReadAsync(run.Segment, file => file.ReadRunAsync(run.Start.Offset, run.Length, cancellationToken)) is not { } read)
                return;
            slivers.Own(read);
            foreach ((int index, LogLocation location) in neighbours)
            {
                Memory<byte> bytes = read.Memory.Slice((int)(location.Record.Offset - run.Start.Offset), location.Range.Length);
                if (LogRecords.IsIntact(bytes.Span, EntryKey.Sliver(keys[index]), location, writer.Log.Seed))
                    slivers.Set(index, bytes[location.HeaderLength..]);
            }
        }
    }

    /// <summary>Reads widely spaced pieces without verifying them. If this returns false, the caller must read the whole sliver.</summary>
    public async ValueTask<bool> TryReadPiecesAsync(
        EntryKey key, SliverPieces pieces, Memory<byte> target, CancellationToken cancellationToken)
    {
        if (pieces.Distance < MinSeekBytes || Find(key) is not { } location || location.Length != pieces.SliverLength)
            return false;
        for (int i = 0; i < pieces.Count; i++)
        {
            long offset = location.Offset + pieces.Offset + (long)i * pieces.Distance;
            if (!await TryFillAsync(location.Segment, offset, target.Slice(i * pieces.Length, pieces.Length), cancellationToken))
                return false;
        }
        // Bytes are erased only after their entry leaves the index, so an unchanged location means that the read is valid.
        return writer.Index.Find(key) == location;
    }

    /// <inheritdoc cref="IPartialReads.ReadPartsAsync"/>
    public async ValueTask<bool[]> ReadPartsAsync(
        IReadOnlyList<SliverKey> keys, int offset, IReadOnlyList<Memory<byte>> targets, CancellationToken cancellationToken)
    {
        List<WantedSliver> wanted = Locate(keys);
        wanted.RemoveAll(sliver => offset + targets[sliver.Position].Length > sliver.Location.Length);

        bool[] isRead = new bool[keys.Count];
        foreach (IGrouping<uint, WantedSliver> segment in wanted.GroupBy(static sliver => sliver.Location.Segment))
        {
            (long, Memory<byte>)[] parts = [.. segment.Select(sliver => ((long)sliver.Location.Offset + offset, targets[sliver.Position]))];
            foreach ((WantedSliver sliver, bool isFilled) in segment.Zip(await FillAllAsync(segment.Key, parts, cancellationToken)))
                isRead[sliver.Position] = isFilled;
        }

        // Discard the reads of entries that have moved. The others are valid, because bytes are erased only after they leave the index.
        foreach (WantedSliver moved in wanted.Except(Locate(keys)))
            isRead[moved.Position] = false;
        return isRead;
    }

    /// <summary>Reads the parts with concurrent disk requests, and returns whether each one was read.</summary>
    private async ValueTask<bool[]> FillAllAsync(
        uint segment, (long Offset, Memory<byte> Target)[] parts, CancellationToken cancellationToken)
    {
        bool[] isFilled = new bool[parts.Length];
        if (await TryReadAsync(segment, file => file.TryReadScatteredAsync(parts)))
        {
            Array.Fill(isFilled, true);
            return isFilled;
        }

        Prefetch([.. parts.Select(part => new LogRange(new LogPoint(segment, (uint)part.Offset), part.Target.Length))]);
        for (int i = 0; i < parts.Length; i++)
            isFilled[i] = await TryFillAsync(segment, parts[i].Offset, parts[i].Target, cancellationToken);
        return isFilled;
    }

    private void Prefetch(List<LogRange> ranges)
    {
        for (int first = 0, next; first < ranges.Count; first = next)
        {
            LogRange run = RunFrom(ranges, first, MaxPrefetchBytes, out next);
            for (int done = 0; done < run.Length; done += MaxPrefetchBytes)
                Prefetch(run.Segment, run.Start.Offset + done, Math.Min(MaxPrefetchBytes, run.Length - done));
        }
    }

    private void Prefetch(uint segment, long offset, int length)
    {
        try
        {
            writer.Log.Find(segment)?.File.Prefetch(offset, length);
        }
        catch (ObjectDisposedException)
        {
            // The segment has just been removed, so there is nothing to read ahead.
        }
    }

    /// <summary>Locates the requested slivers that are stored, and sorts them in log order.</summary>
    private List<WantedSliver> Locate(IReadOnlyList<SliverKey> keys)
    {
        List<WantedSliver> wanted = writer.Index.Query(keys, static (contents, keys) => Locate(contents.Catalog, keys));
        if (!writer.Hidden.IsEmpty)
            wanted.RemoveAll(sliver => writer.Hidden.Contains(EntryKey.Sliver(keys[sliver.Position])));
        wanted.Sort(static (one, other) => one.Location.Record.CompareTo(other.Location.Record));
        return wanted;
    }

    private static List<WantedSliver> Locate(SliverCatalog catalog, IReadOnlyList<SliverKey> keys)
    {
        var wanted = new List<WantedSliver>(keys.Count);
        IndexRow[] rows = [];
        for (int i = 0; i < keys.Count; i++)
        {
            if (i == 0 || keys[i].Blob != keys[i - 1].Blob)
                rows = catalog.RowsOf(keys[i].Blob);
            EntryKey key = EntryKey.Sliver(keys[i]);
            if ((IndexRow.Find(rows, key.Slot) ?? catalog.FindSingle(key)) is { } location)
                wanted.Add(new WantedSliver(i, location));
        }
        return wanted;
    }

    /// <summary>
    /// Merges a range with the following ranges that fit. <paramref name="next"/> receives the index of the first range that does not.
    /// </summary>
    private static LogRange RunFrom(List<LogRange> ranges, int first, int maxBytes, out int next)
    {
        LogRange run = ranges[first];
        for (next = first + 1; next < ranges.Count && Extend(run, ranges[next], maxBytes) is { } longer; next++)
            run = longer;
        return run;
    }

    private static LogRange? Extend(LogRange run, LogRange next, int maxBytes)
    {
        long gap = (long)next.Start.Offset - run.End.Offset, length = run.Length + gap + next.Length;
        return next.Segment == run.Segment && gap < MinSeekBytes && length <= maxBytes ? run with { Length = (int)length } : null;
    }

    private async ValueTask<PooledPayload?> TryReadEntryAsync(EntryKey key, LogLocation location, CancellationToken cancellationToken)
    {
        try
        {
            SliverLog log = writer.Log;
            return log.Find(location.Segment) is { } segment
                ? await LogRecords.ReadAsync(segment, key, location, log.Seed, cancellationToken)
                : null;
        }
        catch (Exception ex) when (ex is IOException or ObjectDisposedException)
        {
            // The caller finds out whether the sector is bad, the disk is failing, or the segment has just been removed.
            return null;
        }
    }

    private async ValueTask<bool> TryFillAsync(uint segment, long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        await TryReadAsync(segment, file => file.ReadAsync(offset, buffer, cancellationToken)) == buffer.Length;

    /// <summary>Reads from a segment, and returns the default value if the read fails.</summary>
    private async ValueTask<T?> TryReadAsync<T>(uint segment, Func<IStorageFile, ValueTask<T>> read)
    {
        try
        {
            return writer.Log.Find(segment) is { } found ? await read(found.File) : default;
        }
        catch (Exception ex) when (ex is IOException or ObjectDisposedException)
        {
            if (ex is IOException)
                failures.RecordError(segment);

            // The caller then reads each sliver individually, which distinguishes damage from a removed segment.
            return default;
        }
    }

    private readonly record struct WantedSliver(int Position, LogLocation Location);
}

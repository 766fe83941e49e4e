using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Scrub;

/// <summary>
/// Reads one segment sequentially and verifies every record. To detect records with destroyed headers, it also compares the bytes found
/// with the index's count of live bytes, which avoids a lookup for each record.
/// </summary>
internal sealed class SegmentCheck(ISliverStore store, StoreWriter writer, SliverLog log, LogSegment segment, ScrubCallbacks callbacks)
{
    private SegmentUse _use;
    private long _end;
    private long _foundBytes;
    private uint _countedBundle;
    private bool _differsFromCache;

    public ScrubReport Totals { get; private set; } = new(0, 0, 0);

    private bool IsErased => _use is { HasUnerased: false, PendingGarbage: 0 };

    /// <summary>
    /// Checks the segment, and returns true if every live record is intact on the disk. It may also return false for an intact segment if a
    /// record is deleted during the check.
    /// </summary>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await writer.Queue.RunAsync(ReadBooksAsync, cancellationToken);
            await WalkAsync(cancellationToken);
            if (IsErased && _foundBytes > _use.LiveBytes)
                writer.ReportWrongIndex(segment);
            return _foundBytes == _use.LiveBytes && !_differsFromCache;
        }
        catch (Exception ex) when (ex is IOException || (ex is ObjectDisposedException && log.Find(segment.Number) is null))
        {
            // A sector is unreadable, or the segment is gone. Reading its entries individually will show which ones are lost.
            return false;
        }
    }

    private async ValueTask ReadBooksAsync() =>
        (_use, _end) = await writer.Index.QueryInOrderAsync(contents => (contents.UseOf(segment.Number), segment.End));

    private async Task WalkAsync(CancellationToken cancellationToken)
    {
        // Reading holes causes no disk I/O, so they do not count against the rate limit.
        log.Sizes.Invalidate(segment.Number, segment.File);
        double density = Math.Min(1, log.Sizes.Of(segment.Number) / (double)Math.Max(_end, 1));
        UncachedFile file = new(segment.File);
        ScrubWindow window = new(file, _end, (bytes, token) => callbacks.OnRead((long)(bytes * density), token));
        using LogWalk walk = new(segment, log.Seed, start: 0, _end, window) { SkipsHoles = false };

        await CheckHeaderAsync(window, cancellationToken);
        while (await walk.NextAsync(cancellationToken))
        {
            if (!IsLive(walk))
                continue;
            Count(walk.Location);
            if (walk.Header.Kind == LogRecordKind.Put)
                Totals = Totals.Plus(await CheckPayloadAsync(walk, window, cancellationToken));
        }
    }

    private async Task CheckHeaderAsync(ScrubWindow window, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> header = await window.ReadAsync(0, LogFormat.HeaderLength, cancellationToken);
        if (!LogFormat.TryRead(header.Span, segment.File.Name, segment.Number, out _) && log.Broken is null)
            await writer.Queue.RunAsync(() => log.MendHeaderAsync(segment), cancellationToken);
    }

    /// <summary>
    /// Returns whether the current record is live. If all deleted records in the segment are erased, no lookup is needed.
    /// </summary>
    private bool IsLive(LogWalk walk) => IsErased
        ? walk.Header.Kind is LogRecordKind.Put or LogRecordKind.End
        : writer.Index.Query(walk, static (contents, walk) => contents.Catalog.IsLive(walk.Header, walk.Location));

    private void Count(LogLocation location)
    {
        _foundBytes += location.Range.Length;
        if (!location.IsPart || location.Bundle == _countedBundle)
            return;
        _foundBytes += LogRecordHeader.Length;
        _countedBundle = location.Bundle;
    }

    private async ValueTask<ScrubReport> CheckPayloadAsync(LogWalk walk, ScrubWindow window, CancellationToken cancellationToken)
    {
        LogLocation payload = walk.Location;
        uint checksum = 0;
        for (int done = 0; done < payload.Length; done += ScrubWindow.MaxLength)
        {
            int length = Math.Min(ScrubWindow.MaxLength, payload.Length - done);
            ReadOnlyMemory<byte> piece = await window.ReadAsync(payload.Offset + done, length, cancellationToken);
            checksum = Checksum.Of(piece.Span, checksum);
        }

        if (checksum == walk.Header.PayloadChecksum)
            return new ScrubReport(Entries: 1, payload.Length, Damaged: 0);

        // The checksum does not match, so check the record again with a normal, cached read. The record may have just been erased, or the
        // page cache may still have its correct bytes.
        ScrubReport read = await BlobOrderScrub.CheckAsync(store, walk.Header.Key, callbacks, cancellationToken);
        _differsFromCache |= read is { Entries: 1, Damaged: 0 };
        return read;
    }
}

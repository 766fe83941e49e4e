using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// Scans the record headers of one segment, by default up to its current end. After a damaged header it searches for the next valid one, so
/// that a flipped bit loses one record rather than the rest of the file. It takes ownership of the window.
/// </summary>
internal sealed class LogWalk(LogSegment segment, uint seed, long start, long? end = null, IFileWindow? window = null) : IDisposable
{
    private readonly IFileWindow _window = window ?? new FileWindow(segment.File);
    private readonly long _length = end ?? segment.End;
    private long _next = Math.Max(start, LogFormat.HeaderLength);

    // The offset of the current bundle, which extends to the next record, or 0 outside a bundle.
    private uint _bundle;

    /// <summary>Whether to query the file system for the end of a hole instead of reading its zeros.</summary>
    public bool SkipsHoles { get; init; } = true;

    /// <summary>The header of the current record. Each part of a bundle appears as a put.</summary>
    public LogRecordHeader Header { get; private set; }

    /// <summary>The location of the current record's payload.</summary>
    public LogLocation Location { get; private set; }

    /// <summary>
    /// The range of unreadable bytes before the current record. It is empty if the record directly follows the previous one.
    /// </summary>
    public (long From, long To) Hole { get; private set; }

    /// <summary>Whether the hole contains only zeros, which means that it was erased or never written.</summary>
    public bool IsHoleBlank { get; private set; }

    /// <summary>
    /// Finds the next complete record. Returns false at the end, and sets <see cref="Hole"/> to the bytes after the last record.
    /// </summary>
    public async ValueTask<bool> NextAsync(CancellationToken cancellationToken)
    {
        long begin = _next;
        Hole = (begin, begin);
        if (begin >= _length)
            return false;
        if (await TryReadAsync(begin, cancellationToken))
            return true;
        long found = await FindAsync(begin, cancellationToken);
        Hole = (begin, found);
        return found < _length;
    }

    /// <summary>The log position after the current record.</summary>
    public LogPoint Next => new(segment.Number, (uint)_next);

    /// <summary>Sets the current blob and bundle, so that a scan can start at a bundle part, whose header contains neither.</summary>
    public void EnterBundle(BlobId blob, uint bundle) => (Header, _bundle) = (Header with { Key = new EntryKey(blob, 0) }, bundle);

    public void Dispose() => _window.Dispose();

    private async ValueTask<bool> TryReadAsync(long offset, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> bytes = await _window.ReadAsync(offset, LogRecordHeader.Length, cancellationToken);
        var place = new LogPoint(segment.Number, (uint)offset);
        bool isRecord = LogRecordHeader.TryRead(bytes.Span, seed, place, out LogRecordHeader header);
        if (!isRecord && (_bundle == 0 || !LogRecords.TryReadPart(bytes.Span, seed, place, Header.Key.Blob, _bundle, out header)))
            return false;
        LogLocation location = LogLocation.Of(place, header.PayloadLength, isRecord ? 0 : _bundle);
        if (offset + location.Range.Length > _length)
            return false;
        (Header, Location) = (header, location);
        _bundle = header.Kind == LogRecordKind.Bundle ? place.Offset : location.Bundle;
        _next = offset + location.Range.Length;
        return true;
    }

    private async ValueTask<long> FindAsync(long from, CancellationToken cancellationToken)
    {
        const int stride = 64 << 10;
        IsHoleBlank = true;
        for (long piece = from; piece < _length; piece += stride)
        {
            // Consecutive reads overlap by the length of the magic number, so that one on the boundary is not missed.
            ReadOnlyMemory<byte> bytes = await _window.ReadAsync(piece, stride + LogRecords.CommonMagic.Length, cancellationToken);
            int blank = bytes.Span[..Math.Min(stride, bytes.Length)].IndexOfAnyExcept((byte)0);
            if (blank < 0)
            {
                if (SkipsHoles)
                    piece = Math.Max(piece, segment.File.FindData(piece + stride) - stride);
                continue;
            }
            foreach (long candidate in Candidates(bytes.Span, piece))
            {
                if (!await TryReadAsync(candidate, cancellationToken))
                    continue;
                IsHoleBlank &= candidate <= piece + blank;
                return candidate;
            }
            IsHoleBlank = false;
        }
        return _length;
    }

    private static List<long> Candidates(ReadOnlySpan<byte> bytes, long offset)
    {
        List<long> found = [];
        for (int at = 0, next; (next = bytes[at..].IndexOf(LogRecords.CommonMagic)) >= 0; at += next + 1)
            found.Add(offset + at + next);
        return found;
    }
}

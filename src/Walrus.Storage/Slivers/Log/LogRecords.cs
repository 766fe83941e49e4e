using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers.Log;

/// <summary>A record, or a part of a bundle, to append.</summary>
/// <param name="Kind">The kind of record. Bundle parts are puts.</param>
/// <param name="Key">The record's key.</param>
/// <param name="Payload">The bytes to store. Only puts have a payload.</param>
internal readonly record struct LogEntry(LogRecordKind Kind, EntryKey Key, ReadOnlyMemory<byte> Payload, uint PayloadChecksum)
{
    /// <summary>Whether the entry is a part of the preceding bundle.</summary>
    public bool IsPart { get; init; }

    /// <summary>Whether the payload may bypass the page cache.</summary>
    public bool IsRarelyRead { get; init; }

    /// <summary>For a copy, the location of the original.</summary>
    public LogLocation? Former { get; init; }

    /// <summary>The length of the entry's header in bytes.</summary>
    public int HeaderLength => IsPart ? LogRecords.PartHeaderLength : LogRecordHeader.Length;

    /// <summary>Creates a record without a payload.</summary>
    public static LogEntry Note(LogRecordKind kind, EntryKey key) => new(kind, key, ReadOnlyMemory<byte>.Empty, Checksum.Of([]));

    /// <summary>Creates a put. The checksum is computed here, on the caller's thread, to keep that work off the writer.</summary>
    public static LogEntry Put(EntryKey key, ReadOnlyMemory<byte> payload)
    {
        SliverStoreLimits.Check(payload);
        return new(LogRecordKind.Put, key, payload, Checksum.Of(payload.Span));
    }

    /// <summary>Combines the entries from <paramref name="first"/> onward into a bundle. They must be puts of the same blob.</summary>
    public static void Bundle(List<LogEntry> entries, int first)
    {
        foreach (ref LogEntry entry in CollectionsMarshal.AsSpan(entries)[first..])
            entry = entry with { IsPart = true };
        entries.Insert(first, Note(LogRecordKind.Bundle, new EntryKey(entries[first].Key.Blob, 0)));
    }
}

/// <summary>The location of a payload.</summary>
/// <param name="Segment">The segment number.</param>
/// <param name="Offset">The offset of the payload in the segment.</param>
/// <param name="Length">The length of the payload in bytes.</param>
/// <param name="Bundle">The offset of the containing bundle, or 0 if the payload has its own record.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct LogLocation(uint Segment, uint Offset, int Length, uint Bundle = 0)
{
    /// <summary>Whether the payload is a part of a bundle.</summary>
    public bool IsPart => Bundle != 0;

    /// <summary>The length of the header that precedes the payload.</summary>
    public int HeaderLength => IsPart ? LogRecords.PartHeaderLength : LogRecordHeader.Length;

    /// <summary>The position of the header.</summary>
    public LogPoint Record => new(Segment, Offset - (uint)HeaderLength);

    /// <summary>The range that covers the header and the payload.</summary>
    public LogRange Range => new(Record, HeaderLength + Length);

    /// <summary>The range of the containing bundle's header.</summary>
    public LogRange BundleHeader => new(new LogPoint(Segment, Bundle), LogRecordHeader.Length);

    /// <summary>Returns the location of the payload that follows the header at the given position.</summary>
    public static LogLocation Of(LogPoint header, int length, uint bundle = 0) =>
        new(header.Segment, header.Offset + (uint)(bundle != 0 ? LogRecords.PartHeaderLength : LogRecordHeader.Length), length, bundle);
}

/// <summary>Identifies a record of the kind <see cref="LogRecordKind.Durable"/>, which is never erased.</summary>
/// <param name="Place">The start of the record.</param>
/// <param name="Opening">
/// A random value that identifies the writing process. It differs between copies of a store that have diverged.
/// </param>
internal readonly record struct LogMark(LogPoint Place, Guid Opening)
{
    private const int OpeningLength = 16;

    /// <summary>The record's key, which stores <see cref="Opening"/> in place of a blob id.</summary>
    public EntryKey Key => new(new BlobId([.. Opening.ToByteArray(), .. new byte[Bytes32.Length - OpeningLength]]), 0);

    public static LogMark Of(LogRecordHeader header) => new(header.Place, new Guid(header.Key.Blob.Bytes.ToArray()[..OpeningLength]));
}

/// <summary>A contiguous byte range in a segment.</summary>
internal readonly record struct LogRange(LogPoint Start, int Length)
{
    /// <summary>The segment number.</summary>
    public uint Segment => Start.Segment;

    /// <summary>The point after the last byte.</summary>
    public LogPoint End => new(Segment, Start.Offset + (uint)Length);

    /// <summary>
    /// Returns the overlap with another range in the same segment. The length is zero or negative if they do not overlap.
    /// </summary>
    public LogRange Intersect(LogRange other)
    {
        uint start = Math.Max(Start.Offset, other.Start.Offset);
        return new LogRange(new LogPoint(Segment, start), (int)(Math.Min(End.Offset, other.End.Offset) - (long)start));
    }

    /// <summary>Sorts the ranges and merges adjacent ones.</summary>
    public static List<LogRange> Merge(IEnumerable<LogRange> ranges)
    {
        List<LogRange> merged = [];
        foreach (LogRange range in ranges.OrderBy(static range => range.Start))
        {
            if (merged is [.., LogRange last] && last.End == range.Start)
                merged[^1] = last with { Length = last.Length + range.Length };
            else
                merged.Add(range);
        }
        return merged;
    }
}

/// <summary>
/// Writes and verifies the headers in a segment. A bundle is a record header that names a blob, followed by parts that hold slivers or
/// metadata. Each part has its own short header and checksums, so it can be read, verified and erased independently.
/// </summary>
internal static class LogRecords
{
    /// <summary>The length of a part's header in bytes.</summary>
    public const int PartHeaderLength = 20;

    /// <summary>The first bytes of every record and every part.</summary>
    public static ReadOnlySpan<byte> CommonMagic => "WSR"u8;

    private static ReadOnlySpan<byte> PartMagic => "WSRp"u8;

    /// <summary>Writes the header of an entry for its location.</summary>
    public static void WriteHeader(Span<byte> header, in LogEntry entry, LogLocation location, uint seed)
    {
        if (!location.IsPart)
        {
            new LogRecordHeader(entry.Kind, entry.Key, location.Length, entry.PayloadChecksum, location.Record, default)
                .Write(header, seed);
            return;
        }
        PartMagic.CopyTo(header);
        BinaryPrimitives.WriteUInt32LittleEndian(header[4..], entry.Key.Slot);
        BinaryPrimitives.WriteInt32LittleEndian(header[8..], location.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(header[12..], entry.PayloadChecksum);
        BinaryPrimitives.WriteUInt32LittleEndian(
            header[16..], PartChecksum(header, seed, location.Record, entry.Key.Blob, location.Bundle));
    }

    /// <summary>
    /// Parses a part's header as a put. Returns false if it is damaged or belongs to another store, position, blob or bundle.
    /// </summary>
    public static bool TryReadPart(
        ReadOnlySpan<byte> bytes, uint seed, LogPoint place, BlobId blob, uint bundle, out LogRecordHeader header)
    {
        header = default;
        if (bytes.Length < PartHeaderLength || !bytes.StartsWith(PartMagic))
            return false;
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[16..]) != PartChecksum(bytes, seed, place, blob, bundle))
            return false;
        header = new LogRecordHeader(
            LogRecordKind.Put, new EntryKey(blob, BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..])),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]), BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]), place, default);
        return header.PayloadLength is >= 0 and <= SliverStoreLimits.PayloadBytesMax;
    }

    /// <summary>Reads a payload into a pooled buffer. Returns null if it is incomplete, damaged or not the expected entry.</summary>
    public static async ValueTask<PooledPayload?> ReadAsync(
        LogSegment segment, EntryKey key, LogLocation location, uint seed, CancellationToken cancellationToken)
    {
        var bytes = new PooledPayload(location.HeaderLength, location.Length);
        try
        {
            int read = await segment.File.ReadAsync(location.Record.Offset, bytes.Whole, cancellationToken);
            if (read == bytes.Whole.Length && IsIntact(bytes.Whole.Span, key, location, seed))
                return bytes;
        }
        catch
        {
            bytes.Dispose();
            throw;
        }
        bytes.Dispose();
        return null;
    }

    /// <summary>
    /// Reads the header of a record, or of a part if <paramref name="bundle"/> is not 0. Returns null if the header is invalid.
    /// </summary>
    public static async ValueTask<LogRecordHeader?> ReadHeaderAsync(
        LogSegment segment, LogPoint place, BlobId blob, uint bundle, uint seed, CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[bundle == 0 ? LogRecordHeader.Length : PartHeaderLength];
        int read = await segment.File.ReadAsync(place.Offset, bytes, cancellationToken);
        bool isValid = bundle == 0
            ? LogRecordHeader.TryRead(bytes.AsSpan(0, read), seed, place, out LogRecordHeader header)
            : TryReadPart(bytes.AsSpan(0, read), seed, place, blob, bundle, out header);
        return isValid ? header : null;
    }

    /// <summary>Returns whether the header and payload match their checksums and belong to the expected entry.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> bytes, EntryKey key, LogLocation location, uint seed)
    {
        bool hasHeader = location.IsPart
            ? TryReadPart(bytes, seed, location.Record, key.Blob, location.Bundle, out LogRecordHeader header)
            : LogRecordHeader.TryRead(bytes, seed, location.Record, out header);
        return hasHeader && header.Kind == LogRecordKind.Put && header.Key == key && header.PayloadLength == location.Length
            && Checksum.Of(bytes[location.HeaderLength..]) == header.PayloadChecksum;
    }

    // The checksum also covers the fields that a record header stores but a part's header omits.
    private static uint PartChecksum(ReadOnlySpan<byte> header, uint seed, LogPoint place, BlobId blob, uint bundle)
    {
        Span<byte> covered = stackalloc byte[60];
        header[..16].CopyTo(covered);
        blob.Bytes.CopyTo(covered[16..]);
        BinaryPrimitives.WriteUInt32LittleEndian(covered[48..], place.Segment);
        BinaryPrimitives.WriteUInt32LittleEndian(covered[52..], place.Offset);
        BinaryPrimitives.WriteUInt32LittleEndian(covered[56..], bundle);
        return Checksum.Of(covered, seed);
    }
}

using System.Buffers.Binary;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>The entry count and end epoch of a blob.</summary>
/// <param name="Entries">The number of stored entries.</param>
/// <param name="End">The epoch at whose start the blob expires, or 0 if it has none.</param>
/// <param name="EndRecord">The position of the record that set the end epoch.</param>
internal readonly record struct IndexedBlob(int Entries, Epoch End, LogPoint EndRecord)
{
    /// <summary>Whether the blob has an end epoch.</summary>
    public bool HasEnd => End.Value > 0;
}

/// <summary>The usage of a segment.</summary>
/// <param name="Live">The number of live records.</param>
/// <param name="LiveBytes">The size of the live records, including their headers.</param>
/// <param name="PendingGarbage">The number of deleted records that cannot be erased yet, because their deletion is not durable.</param>
/// <param name="HasDeletes">Whether the segment has deletion records, which must outlive the records that they delete.</param>
/// <param name="HasUnerased">
/// Whether the segment may have deleted records that are still readable. Without their deletion records, they would appear to be live.
/// </param>
/// <param name="AllocatedBytes">The disk space of a closed segment, or 0 if it is unknown.</param>
internal readonly record struct SegmentUse(
    int Live, long LiveBytes, int PendingGarbage, bool HasDeletes, bool HasUnerased, long AllocatedBytes);

/// <summary>Identifies an index and its last loss, to detect whether it may lack entries that the store once had.</summary>
/// <param name="Id">A random id that is assigned when the index is created.</param>
/// <param name="LastLoss">The log's end position at the time when an individual entry was last dropped.</param>
internal sealed record IndexHistory(Guid Id, LogPoint LastLoss);

/// <summary>The log position that the index reflects, and the index's totals.</summary>
/// <param name="Applied">The index contains every record before this point, and none after it.</param>
/// <param name="Durable">The point up to which the log was known to be durable at that time.</param>
/// <param name="Blobs">The number of blobs that have at least one entry.</param>
/// <param name="Slivers">The number of stored slivers.</param>
/// <param name="LiveBytes">The total size of the stored payloads.</param>
internal sealed record IndexState(Guid StoreId, LogPoint Applied, LogPoint Durable, long Blobs, long Slivers, long LiveBytes);

/// <summary>Serializes the values of the index.</summary>
internal static class IndexValues
{
    public const int LocationLength = 12, BlobLength = 16, UseLength = 25, StateLength = 60, GarbageLength = 44, HistoryLength = 24;
    public const int MarkLength = 32;

    // Only releases that erase deleted records set ErasedFlag. Segments from other releases may still contain deleted records.
    private const byte DeletesFlag = 1, ErasedFlag = 2;

    // Indicates that the stored segment size is valid. Earlier releases clear this flag when they change a segment.
    private const byte SizeFlag = 4;

    public static void Write(LogLocation location, Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, location.Segment);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[4..], location.Offset);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[8..], location.Length);
    }

    public static LogLocation ReadLocation(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadUInt32LittleEndian(bytes),
        BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]),
        BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]));

    public static void Write(IndexedBlob blob, Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes, blob.Entries);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[4..], blob.End.Value);
        Write(blob.EndRecord, bytes[8..]);
    }

    public static IndexedBlob ReadBlob(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt32LittleEndian(bytes),
        new Epoch(BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..])), ReadPoint(bytes[8..]));

    public static void Write(SegmentUse use, Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes, use.Live);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[4..], use.LiveBytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[12..], use.AllocatedBytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[20..], use.PendingGarbage);
        bytes[24] = (byte)((use.HasDeletes ? DeletesFlag : 0) | (use.HasUnerased ? 0 : ErasedFlag) | SizeFlag);
    }

    public static SegmentUse ReadUse(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt32LittleEndian(bytes),
        BinaryPrimitives.ReadInt64LittleEndian(bytes[4..]),
        BinaryPrimitives.ReadInt32LittleEndian(bytes[20..]),
        (bytes[24] & DeletesFlag) != 0,
        (bytes[24] & ErasedFlag) == 0,
        (bytes[24] & SizeFlag) == 0 ? 0 : BinaryPrimitives.ReadInt64LittleEndian(bytes[12..]));

    public static void Write(IndexHistory history, Span<byte> bytes)
    {
        history.Id.TryWriteBytes(bytes);
        Write(history.LastLoss, bytes[16..]);
    }

    public static IndexHistory ReadHistory(ReadOnlySpan<byte> bytes) => new(new Guid(bytes[..16]), ReadPoint(bytes[16..]));

    public static void Write(Garbage garbage, Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes, garbage.Range.Length - LogRecordHeader.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[4..], garbage.Bundle);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[8..], garbage.DeletionBundle);
        garbage.Blob.Bytes.CopyTo(bytes[12..]);
    }

    /// <summary>Reads the hints of a garbage range, if present. Releases before 1.3 wrote only the length.</summary>
    public static Garbage ReadHints(Garbage garbage, ReadOnlySpan<byte> bytes) => bytes.Length < GarbageLength ? garbage : garbage with
    {
        Bundle = BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]),
        DeletionBundle = BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]),
        Blob = new BlobId(bytes[12..GarbageLength]),
    };

    public static void Write(LogMark mark, LogPoint applied, Span<byte> bytes)
    {
        Write(applied, bytes);
        Write(mark.Place, bytes[8..]);
        mark.Opening.TryWriteBytes(bytes[16..]);
    }

    /// <summary>
    /// Parses the log mark. Returns null if the index was last changed by a release before 1.3, which does not update it.
    /// </summary>
    public static LogMark? ReadMark(ReadOnlySpan<byte> bytes, LogPoint applied) =>
        bytes.Length == MarkLength && ReadPoint(bytes) == applied ? new LogMark(ReadPoint(bytes[8..]), new Guid(bytes[16..])) : null;

    public static void Write(IndexState state, Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, IndexLayout.Version);
        state.StoreId.TryWriteBytes(bytes[4..]);
        Write(state.Applied, bytes[20..]);
        Write(state.Durable, bytes[28..]);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[36..], state.Blobs);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[44..], state.Slivers);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[52..], state.LiveBytes);
    }

    /// <summary>Parses the state, or returns null if it has a different layout version.</summary>
    public static IndexState? ReadState(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32LittleEndian(bytes) != IndexLayout.Version
        ? null
        : new IndexState(
            new Guid(bytes.Slice(4, 16)),
            ReadPoint(bytes[20..]),
            ReadPoint(bytes[28..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[36..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[44..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[52..]));

    private static void Write(LogPoint point, Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, point.Segment);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[4..], point.Offset);
    }

    private static LogPoint ReadPoint(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt32LittleEndian(bytes), BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]));
}

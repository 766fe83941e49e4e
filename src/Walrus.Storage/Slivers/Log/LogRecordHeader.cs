using System.Buffers.Binary;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers.Log;

/// <summary>The header of a log record: its kind, key and position, and the checksums of the header and the payload.</summary>
/// <param name="Key">
/// The affected entry. <see cref="LogRecordKind.DeleteBlob"/> uses only the blob, and <see cref="LogRecordKind.DeleteShard"/> uses only the
/// shard in the slot.
/// </param>
/// <param name="PayloadLength">The number of bytes that follow the header.</param>
/// <param name="Place">The record's own position, so that a misdirected write is detected.</param>
/// <param name="DurableTo">For <see cref="LogRecordKind.Durable"/>, the point up to which the log was durable.</param>
internal readonly record struct LogRecordHeader(
    LogRecordKind Kind, EntryKey Key, int PayloadLength, uint PayloadChecksum, LogPoint Place, LogPoint DurableTo)
{
    /// <summary>Length of the header in bytes.</summary>
    public const int Length = 72;

    /// <summary>The first bytes of every record.</summary>
    public static ReadOnlySpan<byte> Magic => "WSR1"u8;

    /// <summary>Length of header and payload in bytes.</summary>
    public long TotalLength => Length + (long)PayloadLength;

    /// <summary>Writes the header; <paramref name="seed"/> binds it to its store.</summary>
    public void Write(Span<byte> destination, uint seed)
    {
        destination[..Length].Clear();
        Magic.CopyTo(destination);
        destination[4] = (byte)Kind;
        BinaryPrimitives.WriteUInt32LittleEndian(destination[8..], Key.Slot);
        BinaryPrimitives.WriteInt32LittleEndian(destination[12..], PayloadLength);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[16..], PayloadChecksum);
        Key.Blob.Bytes.CopyTo(destination[20..]);
        WritePoint(destination[52..], Place);
        WritePoint(destination[60..], DurableTo);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[68..], Checksum.Of(destination[..68], seed));
    }

    /// <summary>Parses a header. Returns false if it is incomplete or damaged, or belongs to another store or position.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, uint seed, LogPoint place, out LogRecordHeader header)
    {
        header = default;
        if (bytes.Length < Length || !bytes.StartsWith(Magic))
            return false;
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[68..]) != Checksum.Of(bytes[..68], seed))
            return false;
        header = new LogRecordHeader(
            (LogRecordKind)bytes[4],
            new EntryKey(new BlobId(bytes.Slice(20, Bytes32.Length)), BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..])),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[12..]),
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[16..]),
            ReadPoint(bytes[52..]),
            ReadPoint(bytes[60..]));
        return header.Place == place && header.PayloadLength is >= 0 and <= SliverStoreLimits.PayloadBytesMax;
    }

    private static void WritePoint(Span<byte> destination, LogPoint point)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(destination, point.Segment);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[4..], point.Offset);
    }

    private static LogPoint ReadPoint(ReadOnlySpan<byte> source) =>
        new(BinaryPrimitives.ReadUInt32LittleEndian(source), BinaryPrimitives.ReadUInt32LittleEndian(source[4..]));
}

/// <summary>The kinds of record in the log.</summary>
internal enum LogRecordKind : byte
{
    /// <summary>Stores an entry, whose bytes follow the header.</summary>
    Put = 1,

    /// <summary>Deletes one entry.</summary>
    DeleteEntry = 2,

    /// <summary>Deletes all entries of a blob.</summary>
    DeleteBlob = 3,

    /// <summary>Deletes all slivers of a shard.</summary>
    DeleteShard = 4,

    /// <summary>Records that the log was durable up to a given point when this record was written.</summary>
    Durable = 5,

    /// <summary>Sets the epoch at whose start a blob expires.</summary>
    End = 6,

    /// <summary>Stores several entries of a blob, each with its own short header.</summary>
    Bundle = 7,
}

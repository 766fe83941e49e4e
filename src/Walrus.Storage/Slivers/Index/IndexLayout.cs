using System.Buffers.Binary;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>
/// Encodes the keys of the index. Each key is a letter followed by big-endian fields, so that ranges are contiguous and in query order.
/// Values are little-endian; see <see cref="IndexValues"/>.
/// </summary>
internal static class IndexLayout
{
    /// <summary>Version of the layout. An index of another version is rebuilt from the segments.</summary>
    public const uint Version = 1;

    /// <summary>The maximum length of a key in bytes.</summary>
    public const int KeyLengthMax = 1 + Bytes32.Length + sizeof(uint);

    private const byte EntryLetter = (byte)'e', ShardLetter = (byte)'s', BlobLetter = (byte)'b', ExpiryLetter = (byte)'x';
    private const byte SegmentLetter = (byte)'n', GarbageLetter = (byte)'g', StateLetter = (byte)'v';
    private const byte RowsLetter = (byte)'r', CountsLetter = (byte)'c', HistoryLetter = (byte)'h', MarkLetter = (byte)'m';

    /// <summary>The key of <see cref="IndexState"/>.</summary>
    public static ReadOnlySpan<byte> State => [StateLetter];

    /// <summary>The key of <see cref="IndexHistory"/>.</summary>
    public static ReadOnlySpan<byte> History => [HistoryLetter];

    /// <summary>The key of the newest <see cref="LogMark"/> that the index has seen.</summary>
    public static ReadOnlySpan<byte> Mark => [MarkLetter];

    /// <summary>The prefix of the segment usage keys.</summary>
    public static ReadOnlySpan<byte> Segments => [SegmentLetter];

    /// <summary>The prefix of the reclaimable ranges, which are sorted in order of deletion.</summary>
    public static ReadOnlySpan<byte> AllGarbage => [GarbageLetter];

    /// <summary>The prefix of the blob keys.</summary>
    public static ReadOnlySpan<byte> Blobs => [BlobLetter];

    /// <summary>The prefix of the keys of all blobs' bundle rows.</summary>
    public static ReadOnlySpan<byte> AllRows => [RowsLetter];

    /// <summary>The key of the row counts per slot.</summary>
    public static ReadOnlySpan<byte> SlotCounts => [CountsLetter];

    /// <summary>The prefix of the blob expiry keys, which are sorted by epoch.</summary>
    public static ReadOnlySpan<byte> Expiries => [ExpiryLetter];

    /// <summary>The key of the locations of a blob's bundled entries.</summary>
    public static ReadOnlySpan<byte> Rows(BlobId blob, Span<byte> space) => Write(space, RowsLetter, blob);

    /// <summary>The key of an entry that has its own record. It consists of the blob id and the slot.</summary>
    public static ReadOnlySpan<byte> Entry(EntryKey key, Span<byte> space) => Write(space, EntryLetter, key.Blob, key.Slot);

    /// <summary>The prefix of a blob's entry keys.</summary>
    public static ReadOnlySpan<byte> EntriesOf(BlobId blob, Span<byte> space) => Write(space, EntryLetter, blob);

    /// <summary>The key that lists a sliver under its shard. It consists of the slot and the blob id.</summary>
    public static ReadOnlySpan<byte> InShard(EntryKey key, Span<byte> space) => Write(space, ShardLetter, key.Slot, key.Blob);

    /// <summary>The prefix of the keys of all slivers of one shard and axis.</summary>
    public static ReadOnlySpan<byte> OfSlot(uint slot, Span<byte> space) => Write(space, ShardLetter, slot);

    /// <summary>The key of a blob's entry count and end epoch.</summary>
    public static ReadOnlySpan<byte> Blob(BlobId blob, Span<byte> space) => Write(space, BlobLetter, blob);

    /// <summary>The key of a blob's expiry. It consists of the epoch and the blob id.</summary>
    public static ReadOnlySpan<byte> Expiry(Epoch end, BlobId blob, Span<byte> space) => Write(space, ExpiryLetter, end.Value, blob);

    /// <summary>The key of a segment's usage.</summary>
    public static ReadOnlySpan<byte> Segment(uint number, Span<byte> space) => Write(space, SegmentLetter, number);

    /// <summary>The key of a deleted range. The range is encoded as the payload location of a record that spans the whole range.</summary>
    public static ReadOnlySpan<byte> Garbage(LogPoint deletion, LogRange range, Span<byte> space)
    {
        space[0] = GarbageLetter;
        BinaryPrimitives.WriteUInt32BigEndian(space[1..], deletion.Segment);
        BinaryPrimitives.WriteUInt32BigEndian(space[5..], deletion.Offset);
        BinaryPrimitives.WriteUInt32BigEndian(space[9..], range.Segment);
        BinaryPrimitives.WriteUInt32BigEndian(space[13..], range.Start.Offset + LogRecordHeader.Length);
        return space[..17];
    }

    /// <summary>Parses an entry key or a by-shard sliver key.</summary>
    public static EntryKey ReadEntry(ReadOnlySpan<byte> key) => key[0] == EntryLetter
        ? new EntryKey(new BlobId(key.Slice(1, Bytes32.Length)), BinaryPrimitives.ReadUInt32BigEndian(key[(1 + Bytes32.Length)..]))
        : new EntryKey(new BlobId(key.Slice(5, Bytes32.Length)), BinaryPrimitives.ReadUInt32BigEndian(key[1..]));

    /// <summary>Parses the blob id from a key.</summary>
    public static BlobId ReadBlob(ReadOnlySpan<byte> key) => new(key.Slice(1, Bytes32.Length));

    /// <summary>Parses the end epoch and blob id from an expiry key.</summary>
    public static (Epoch End, BlobId Blob) ReadExpiry(ReadOnlySpan<byte> key) =>
        (new Epoch(BinaryPrimitives.ReadUInt32BigEndian(key[1..])), new BlobId(key.Slice(5, Bytes32.Length)));

    /// <summary>Parses the segment number from a key.</summary>
    public static uint ReadSegment(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt32BigEndian(key[1..]);

    /// <summary>Parses a deleted range and the position of the record that deleted it.</summary>
    public static Garbage ReadGarbage(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var deletion = new LogPoint(BinaryPrimitives.ReadUInt32BigEndian(key[1..]), BinaryPrimitives.ReadUInt32BigEndian(key[5..]));
        var payload = new LogLocation(
            BinaryPrimitives.ReadUInt32BigEndian(key[9..]), BinaryPrimitives.ReadUInt32BigEndian(key[13..]),
            BinaryPrimitives.ReadInt32LittleEndian(value));
        return IndexValues.ReadHints(new Garbage(deletion, payload.Range), value);
    }

    private static ReadOnlySpan<byte> Write(Span<byte> space, byte letter, BlobId blob)
    {
        space[0] = letter;
        blob.Bytes.CopyTo(space[1..]);
        return space[..(1 + Bytes32.Length)];
    }

    private static ReadOnlySpan<byte> Write(Span<byte> space, byte letter, BlobId blob, uint number)
    {
        Write(space, letter, blob);
        BinaryPrimitives.WriteUInt32BigEndian(space[(1 + Bytes32.Length)..], number);
        return space[..KeyLengthMax];
    }

    private static ReadOnlySpan<byte> Write(Span<byte> space, byte letter, uint number)
    {
        space[0] = letter;
        BinaryPrimitives.WriteUInt32BigEndian(space[1..], number);
        return space[..5];
    }

    private static ReadOnlySpan<byte> Write(Span<byte> space, byte letter, uint number, BlobId blob)
    {
        Write(space, letter, number);
        blob.Bytes.CopyTo(space[5..]);
        return space[..KeyLengthMax];
    }
}

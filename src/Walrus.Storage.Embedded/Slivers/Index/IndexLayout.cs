using System.Buffers.Binary;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>
/// The keys of the index, each a letter and big-endian parts, so that ranges lie together in the order they are asked for.
/// Values are little-endian: <see cref="IndexValues"/>.
/// </summary>
internal static class IndexLayout
{
    /// <summary>Version of the layout. An index of another version is rebuilt from the segments.</summary>
    public const uint Version = 1;

    /// <summary>Longest key in bytes.</summary>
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

    /// <summary>Prefix of everything that is said of segments.</summary>
    public static ReadOnlySpan<byte> Segments => [SegmentLetter];

    /// <summary>Prefix of everything that can be given back, in the order it was deleted.</summary>
    public static ReadOnlySpan<byte> AllGarbage => [GarbageLetter];

    /// <summary>Prefix of all blobs.</summary>
    public static ReadOnlySpan<byte> Blobs => [BlobLetter];

    /// <summary>Prefix of the rows of all blobs.</summary>
    public static ReadOnlySpan<byte> AllRows => [RowsLetter];

    /// <summary>The key of the number of rows that each slot has.</summary>
    public static ReadOnlySpan<byte> SlotCounts => [CountsLetter];

    /// <summary>Prefix of the ends of blobs, in the order of epochs.</summary>
    public static ReadOnlySpan<byte> Expiries => [ExpiryLetter];

    /// <summary>The locations of all entries of a blob that lie in bundles.</summary>
    public static ReadOnlySpan<byte> Rows(BlobId blob, Span<byte> space) => Write(space, RowsLetter, blob);

    /// <summary>The location of an entry that has a record of its own: blob, slot.</summary>
    public static ReadOnlySpan<byte> Entry(EntryKey key, Span<byte> space) => Write(space, EntryLetter, key.Blob, key.Slot);

    /// <summary>All entries of a blob.</summary>
    public static ReadOnlySpan<byte> EntriesOf(BlobId blob, Span<byte> space) => Write(space, EntryLetter, blob);

    /// <summary>That a shard holds a sliver: slot, blob.</summary>
    public static ReadOnlySpan<byte> InShard(EntryKey key, Span<byte> space) => Write(space, ShardLetter, key.Slot, key.Blob);

    /// <summary>All slivers of one shard and axis.</summary>
    public static ReadOnlySpan<byte> OfSlot(uint slot, Span<byte> space) => Write(space, ShardLetter, slot);

    /// <summary>The entry count and end of a blob.</summary>
    public static ReadOnlySpan<byte> Blob(BlobId blob, Span<byte> space) => Write(space, BlobLetter, blob);

    /// <summary>When a blob ends: epoch, blob.</summary>
    public static ReadOnlySpan<byte> Expiry(Epoch end, BlobId blob, Span<byte> space) => Write(space, ExpiryLetter, end.Value, blob);

    /// <summary>The usage of a segment.</summary>
    public static ReadOnlySpan<byte> Segment(uint number, Span<byte> space) => Write(space, SegmentLetter, number);

    /// <summary>A deleted range, stored as the payload of a record that would cover it.</summary>
    public static ReadOnlySpan<byte> Garbage(LogPoint deletion, LogRange range, Span<byte> space)
    {
        space[0] = GarbageLetter;
        BinaryPrimitives.WriteUInt32BigEndian(space[1..], deletion.Segment);
        BinaryPrimitives.WriteUInt32BigEndian(space[5..], deletion.Offset);
        BinaryPrimitives.WriteUInt32BigEndian(space[9..], range.Segment);
        BinaryPrimitives.WriteUInt32BigEndian(space[13..], range.Start.Offset + LogRecordHeader.Length);
        return space[..17];
    }

    /// <summary>Reads the key of an entry, or of a sliver in a shard.</summary>
    public static EntryKey ReadEntry(ReadOnlySpan<byte> key) => key[0] == EntryLetter
        ? new EntryKey(new BlobId(key.Slice(1, Bytes32.Length)), BinaryPrimitives.ReadUInt32BigEndian(key[(1 + Bytes32.Length)..]))
        : new EntryKey(new BlobId(key.Slice(5, Bytes32.Length)), BinaryPrimitives.ReadUInt32BigEndian(key[1..]));

    /// <summary>Reads the key of a blob.</summary>
    public static BlobId ReadBlob(ReadOnlySpan<byte> key) => new(key.Slice(1, Bytes32.Length));

    /// <summary>Reads when which blob ends.</summary>
    public static (Epoch End, BlobId Blob) ReadExpiry(ReadOnlySpan<byte> key) =>
        (new Epoch(BinaryPrimitives.ReadUInt32BigEndian(key[1..])), new BlobId(key.Slice(5, Bytes32.Length)));

    /// <summary>Reads the number of a segment.</summary>
    public static uint ReadSegment(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt32BigEndian(key[1..]);

    /// <summary>Reads which range was deleted by which record.</summary>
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

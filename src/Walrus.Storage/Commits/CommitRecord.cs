using System.Buffers.Binary;

namespace Walrus.Storage.Commits;

/// <summary>Identifies one state of a server.</summary>
/// <param name="Generation">Identifies one run of the process. It cannot be guessed, and begins with the time of day.</param>
/// <param name="Sequence">Counts the changes during that run, from 1.</param>
internal readonly record struct CommitStamp(Guid Generation, long Sequence) : IComparable<CommitStamp>
{
    /// <summary>
    /// Counts the server's runs. It is 0 for those of release 1.5, which precede all others, and are ordered by their generation. The
    /// header of a record leaves it out.
    /// </summary>
    public long Run { get; init; }

    public CommitStamp Next() => this with { Sequence = Sequence + 1 };

    public int CompareTo(CommitStamp other) => (Run, Generation, Sequence).CompareTo((other.Run, other.Generation, other.Sequence));
}

/// <summary>
/// A record of the commit log, ready to be written to any number of disks. It fills whole pages, so that a torn write cannot
/// damage an earlier record. The format is described in <c>docs/spec/storage-format.md</c>.
/// </summary>
internal sealed class CommitRecord
{
    public const int HeaderBytes = 36, PageBytes = 4 << 10;

    private const int SequenceOffset = 16, LengthOffset = 24, PayloadChecksumOffset = 28, ChecksumOffset = 32;

    private static readonly byte[] Padding = new byte[PageBytes];

    public CommitRecord(CommitStamp stamp, IReadOnlyList<ReadOnlyMemory<byte>> payload)
    {
        int length = payload.Sum(static part => part.Length);
        uint checksum = payload.Aggregate(0u, static (before, part) => Checksum.Of(part.Span, before));
        byte[] header = new byte[HeaderBytes];
        stamp.Generation.TryWriteBytes(header, bigEndian: true, out _);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(SequenceOffset), stamp.Sequence);
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(LengthOffset), length);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(PayloadChecksumOffset), checksum);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(ChecksumOffset), Checksum.Of(header.AsSpan(0, ChecksumOffset)));

        (Sequence, Length) = (stamp.Sequence, LengthFor(length));
        Buffers = [header, .. payload, Padding.AsMemory(0, (int)(Length - HeaderBytes - length))];
    }

    public long Sequence { get; }

    /// <summary>The number of bytes in <see cref="Buffers"/>.</summary>
    public long Length { get; }

    public IReadOnlyList<ReadOnlyMemory<byte>> Buffers { get; }

    /// <summary>Returns the length of a record with this many bytes of payload.</summary>
    public static long LengthFor(long payloadBytes) => (HeaderBytes + payloadBytes + PageBytes - 1) / PageBytes * PageBytes;

    /// <summary>Returns null if the bytes are not a header.</summary>
    public static (CommitStamp Stamp, int PayloadBytes, uint PayloadChecksum)? ReadHeader(ReadOnlySpan<byte> header)
    {
        if (header.Length < HeaderBytes
            || Checksum.Of(header[..ChecksumOffset]) != BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumOffset..]))
        {
            return null;
        }

        Guid generation = new(header[..SequenceOffset], bigEndian: true);
        return (
            new CommitStamp(generation, BinaryPrimitives.ReadInt64LittleEndian(header[SequenceOffset..])),
            BinaryPrimitives.ReadInt32LittleEndian(header[LengthOffset..]),
            BinaryPrimitives.ReadUInt32LittleEndian(header[PayloadChecksumOffset..]));
    }
}

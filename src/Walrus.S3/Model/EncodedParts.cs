using System.Collections;
using System.Runtime.CompilerServices;
using System.Text;
using Walrus.Client.Reading;

namespace Walrus.S3.Model;

/// <summary>
/// The parts of an object in the form in which the catalog stores them. An object can have 10,000 parts, and most requests need one or
/// none. So a part is decoded only when it is asked for, and a search skips the others without allocating.
/// </summary>
internal sealed class EncodedParts(byte[] bytes) : IReadOnlyList<Part>
{
    public byte[] Bytes => bytes;

    public int Count => Ranges.Count();

    public IEnumerable<Segment> Segments
    {
        get
        {
            for (Cursor cursor = new(bytes); !cursor.IsAtEnd;)
            {
                for (long left = cursor.SkipToSegments(); left > 0; left--)
                    yield return cursor.ReadSegment();
            }
        }
    }

    /// <summary>The byte range of each part in the object.</summary>
    public IEnumerable<ByteRange> Ranges
    {
        get
        {
            long offset = 0;
            for (Cursor cursor = new(bytes); !cursor.IsAtEnd;)
            {
                long size = cursor.SkipPart();
                yield return new ByteRange(offset, size);
                offset += size;
            }
        }
    }

    public Part this[int index]
    {
        get
        {
            Cursor cursor = new(bytes);
            for (int skipped = 0; skipped < index; skipped++)
                cursor.SkipPart();
            return cursor.ReadPart();
        }
    }

    public static EncodedParts Of(IEnumerable<Part> parts) => parts as EncodedParts ?? new(Encode(parts));

    public IEnumerator<Part> GetEnumerator()
    {
        for (Cursor cursor = new(bytes); !cursor.IsAtEnd;)
            yield return cursor.ReadPart();
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static byte[] Encode(IEnumerable<Part> parts)
    {
        using MemoryStream encoded = new();
        using BinaryWriter writer = new(encoded);
        foreach (Part part in parts)
        {
            WriteNumbers(part.Number, part.Checksums.Count, part.Segments.Count);
            foreach ((ChecksumAlgorithm algorithm, byte[] value) in part.Checksums)
            {
                writer.Write(algorithm.Name);
                writer.Write([(byte)value.Length, .. value]);
            }

            foreach (Segment segment in part.Segments)
                WriteNumbers(segment.Extent, segment.Offset, segment.Length);
        }

        return encoded.ToArray();

        void WriteNumbers(params long[] numbers) => Array.ForEach(numbers, writer.Write7BitEncodedInt64);
    }

    private struct Cursor(byte[] bytes)
    {
        private int _position;

        public readonly bool IsAtEnd => _position == bytes.Length;

        public Part ReadPart()
        {
            (long number, long checksums, Segment[] segments) = (ReadNumber(), ReadNumber(), new Segment[ReadNumber()]);
            Part part = new((int)number, [], segments);
            for (int index = 0; index < checksums; index++)
                part.Checksums.Add(ChecksumAlgorithm.Parse(Encoding.UTF8.GetString(ReadField())), ReadField().ToArray());
            for (int index = 0; index < segments.Length; index++)
                segments[index] = ReadSegment();
            return part;
        }

        /// <summary>Returns the size of the part.</summary>
        public long SkipPart()
        {
            long size = 0;
            for (long left = SkipToSegments(); left > 0; left--)
                size += ReadSegment().Length;
            return size;
        }

        /// <summary>Skips the number and the checksums of a part, and returns how many segments follow.</summary>
        public long SkipToSegments()
        {
            (_, long checksums, long segments) = (ReadNumber(), ReadNumber(), ReadNumber());

            // Each checksum has two fields: the name of its algorithm, and its value.
            for (long left = 2 * checksums; left > 0; left--)
                _position += 1 + bytes[_position];
            return segments;
        }

        public Segment ReadSegment() => new(ReadNumber(), ReadNumber(), ReadNumber());

        private ReadOnlySpan<byte> ReadField()
        {
            ReadOnlySpan<byte> value = bytes.AsSpan(_position + 1, bytes[_position]);
            _position += 1 + value.Length;
            return value;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private long ReadNumber()
        {
            long number = 0;
            for (int shift = 0; ; shift += 7)
            {
                byte next = bytes[_position++];
                number |= (next & 0x7FL) << shift;
                if (next < 0x80)
                    return number;
            }
        }
    }
}

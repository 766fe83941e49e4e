using System.Buffers.Binary;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;

namespace Walrus.Core.Quilts;

/// <summary>
/// Reads and writes the stream of one patch, which contains a header, the identifier, the tags and the contents (data plane 12.2).
/// </summary>
internal static class QuiltPatchFormat
{
    /// <summary>The combined size of the version, length and flags fields.</summary>
    public const int HeaderSize = 1 + sizeof(uint) + 1;

    private const byte Version1 = 1;
    private const byte HasTags = 1;

    /// <summary>Serializes everything that precedes the contents.</summary>
    /// <exception cref="QuiltRefusedException">The patch's length does not fit in its length field.</exception>
    public static byte[] Prefix(QuiltInput input)
    {
        BcsWriter writer = new();
        writer.Fixed(stackalloc byte[HeaderSize]);
        WritePart(writer, static (w, i) => w.String(i.Identifier), input);
        if (input.Tags.Count > 0)
            WritePart(writer, static (w, i) => w.Value(i.Tags), input);
        byte[] prefix = writer.ToArray();
        long length = prefix.Length - HeaderSize + input.Contents.Length;
        if (length > uint.MaxValue)
            throw new QuiltRefusedException(
                QuiltRefusal.PatchTooLarge, $"The patch '{input.Identifier}' takes {length} bytes, more than {uint.MaxValue}.");
        prefix[0] = Version1;
        BinaryPrimitives.WriteUInt32LittleEndian(prefix.AsSpan(1), (uint)length);
        prefix[HeaderSize - 1] = input.Tags.Count > 0 ? HasTags : (byte)0;
        return prefix;
    }

    /// <summary>Reads a patch from a stream.</summary>
    /// <exception cref="InvalidQuiltException">The stream does not contain a version 1 patch.</exception>
    public static QuiltPatchData Read(IBlobSource stream)
    {
        QuiltPatchHead head = ReadHead(stream, stream.Length);
        return new QuiltPatchData(head.Identifier, head.Tags, new BlobSlice(stream, head.Start, head.Length));
    }

    /// <summary>Reads the header of the patch at the start of a stream.</summary>
    /// <param name="stream">The stream, or a prefix of it that is long enough to contain the header.</param>
    /// <param name="length">The length of the whole stream in bytes.</param>
    /// <exception cref="InvalidQuiltException">The stream does not contain a version 1 patch.</exception>
    public static QuiltPatchHead ReadHead(IBlobSource stream, long length)
    {
        ReadOnlySpan<byte> header = Slice(stream, 0, HeaderSize, length);
        if (header[0] != Version1)
            throw new InvalidQuiltException($"The patch is not of version 1: it starts with {header[0]}.");
        byte flags = header[HeaderSize - 1];
        if ((flags & ~HasTags) != 0)
            throw new InvalidQuiltException($"The patch has flags that version 1 does not know: {flags}.");
        long end = HeaderSize + (long)BinaryPrimitives.ReadUInt32LittleEndian(header[1..]);
        if (end > length)
            throw new InvalidQuiltException($"The patch claims {end} bytes; its columns have {length}.");
        long position = HeaderSize;
        ReadOnlySpan<byte> identifier = ReadPart(stream, ref position, end);
        ReadOnlySpan<byte> tags = (flags & HasTags) != 0 ? ReadPart(stream, ref position, end) : [0];
        return new QuiltPatchHead(
            Decode(identifier, static (ref BcsReader r) => r.String()),
            Decode(tags, static (ref BcsReader r) => QuiltTags.Read(ref r)),
            (int)position,
            end - position);
    }

    /// <summary>Returns whether the beginning of a stream contains the whole header, assuming that the stream holds a patch.</summary>
    public static bool HasHead(IBlobSource beginning)
    {
        if (beginning.Length < HeaderSize)
            return false;
        bool hasTags = (Slice(beginning, 0, HeaderSize, HeaderSize)[^1] & HasTags) != 0;
        long position = HeaderSize;
        for (int parts = hasTags ? 2 : 1; parts > 0; parts--)
        {
            if (position + sizeof(ushort) > beginning.Length)
                return false;
            position +=
                sizeof(ushort) + BinaryPrimitives.ReadUInt16LittleEndian(Slice(beginning, position, sizeof(ushort), beginning.Length));
        }

        return position <= beginning.Length;
    }

    private static void WritePart(BcsWriter writer, Action<BcsWriter, QuiltInput> write, QuiltInput input)
    {
        BcsWriter part = new();
        write(part, input);
        writer.U16((ushort)part.Written.Length);
        writer.Fixed(part.Written.Span);
    }

    private static ReadOnlySpan<byte> ReadPart(IBlobSource stream, ref long position, long end)
    {
        int size = BinaryPrimitives.ReadUInt16LittleEndian(Slice(stream, position, sizeof(ushort), end));
        byte[] part = Slice(stream, position + sizeof(ushort), size, end);
        position += sizeof(ushort) + size;
        return part;
    }

    private static byte[] Slice(IBlobSource stream, long position, int size, long end)
    {
        if (position + size > end)
            throw new InvalidQuiltException($"The patch ends at byte {end}, inside its header.");
        byte[] bytes = new byte[size];
        stream.Read(position, bytes);
        return bytes;
    }

    private static T Decode<T>(ReadOnlySpan<byte> part, BcsReader.ElementReader<T> read)
    {
        try
        {
            BcsReader reader = new(part);
            T value = read(ref reader);
            reader.End();
            return value;
        }
        catch (BcsException exception)
        {
            throw new InvalidQuiltException($"The patch is damaged: {exception.Message}", exception);
        }
    }
}

/// <summary>A contiguous range of another source.</summary>
internal sealed class BlobSlice(IBlobSource source, long start, long length) : IBlobSource
{
    /// <inheritdoc/>
    public long Length => length;

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> destination)
    {
        BlobRange.Require(offset, destination.Length, length);
        source.Read(start + offset, destination);
    }
}

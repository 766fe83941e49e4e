using Walrus.Core.Encoding;

namespace Walrus.Core.Quilts;

/// <summary>
/// The content of adjacent columns: an in-memory prefix, the bytes of a file, and zero padding to the end of the last column.
/// </summary>
/// <param name="prefix">The first bytes.</param>
/// <param name="contents">The bytes that follow the prefix, if any.</param>
internal sealed class ColumnStream(byte[] prefix, IBlobSource? contents)
{
    private readonly long _length = prefix.Length + (contents?.Length ?? 0);

    /// <summary>The length in bytes, excluding the padding.</summary>
    public long Length => _length;

    /// <summary>Reads bytes starting at <paramref name="offset"/>.</summary>
    public void Read(long offset, Span<byte> destination)
    {
        int fromPrefix = (int)Math.Clamp(prefix.Length - offset, 0, destination.Length);
        if (fromPrefix > 0)
            prefix.AsSpan((int)offset, fromPrefix).CopyTo(destination);
        destination = destination[fromPrefix..];
        offset += fromPrefix;
        int fromContents = (int)Math.Clamp(_length - offset, 0, destination.Length);
        if (fromContents > 0)
            contents!.Read(offset - prefix.Length, destination[..fromContents]);
        destination[fromContents..].Clear();
    }
}

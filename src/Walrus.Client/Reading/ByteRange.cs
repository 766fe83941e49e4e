namespace Walrus.Client.Reading;

/// <summary>A range of bytes in a blob.</summary>
/// <param name="Offset">The offset of the first byte.</param>
/// <param name="Length">The number of bytes.</param>
internal readonly record struct ByteRange(long Offset, long Length)
{
    /// <summary>The end offset, exclusive.</summary>
    public long End => Offset + Length;
}

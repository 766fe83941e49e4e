using Walrus.Core.Encoding;

namespace Walrus.S3.Content;

/// <summary>
/// Concatenates non-empty files without an index or padding; the catalog has their offsets. In a column blob, a small file then occupies
/// a few adjacent columns of one row, which one node can usually deliver with one seek.
/// </summary>
internal sealed class FilePack : IBlobSource
{
    private readonly IReadOnlyList<IBlobSource> _files;

    public FilePack(IReadOnlyList<IBlobSource> files)
    {
        _files = files;
        Offsets = new long[files.Count];
        for (int index = 0; index < files.Count; index++)
        {
            Offsets[index] = Length;
            Length += files[index].Length;
        }
    }

    public long[] Offsets { get; }

    public long Length { get; }

    public void Read(long offset, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, Length - destination.Length);
        int found = Array.BinarySearch(Offsets, offset);
        for (int index = found >= 0 ? found : ~found - 1; !destination.IsEmpty; index++)
        {
            long start = Math.Max(offset - Offsets[index], 0);
            int count = (int)Math.Min(destination.Length, _files[index].Length - start);
            _files[index].Read(start, destination[..count]);
            destination = destination[count..];
        }
    }
}

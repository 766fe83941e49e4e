using Microsoft.Win32.SafeHandles;

namespace Walrus.Core.Encoding;

/// <summary>Reads a blob from a file with positional reads, never with memory mapping. The caller opens and closes the file.</summary>
internal sealed class FileBlobSource : IBlobSource
{
    private readonly SafeFileHandle _file;

    /// <summary>Creates a source for the whole file, at its current length.</summary>
    public FileBlobSource(SafeFileHandle file)
    {
        _file = file;
        Length = RandomAccess.GetLength(file);
    }

    /// <inheritdoc/>
    public long Length { get; }

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> destination)
    {
        BlobRange.Require(offset, destination.Length, Length);
        FileRange.Read(_file, offset, destination);
    }
}

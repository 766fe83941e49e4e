namespace Walrus.Core.Encoding;

/// <summary>Provides random access to the bytes of a blob. Implementations must support concurrent reads.</summary>
internal interface IBlobSource
{
    /// <summary>The length of the blob in bytes. It must not change.</summary>
    long Length { get; }

    /// <summary>Fills <paramref name="destination"/> with the bytes starting at <paramref name="offset"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The range lies outside the blob.</exception>
    /// <exception cref="IOException">The bytes cannot be read.</exception>
    void Read(long offset, Span<byte> destination);
}

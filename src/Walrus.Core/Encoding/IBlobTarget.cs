namespace Walrus.Core.Encoding;

/// <summary>
/// A random-access destination for a decoded blob, which is also read back for checking. Implementations must support concurrent writes.
/// </summary>
internal interface IBlobTarget : IBlobSource
{
    /// <summary>Writes <paramref name="bytes"/> starting at <paramref name="offset"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The range lies outside the blob.</exception>
    /// <exception cref="IOException">The bytes cannot be written.</exception>
    void Write(long offset, ReadOnlySpan<byte> bytes);
}

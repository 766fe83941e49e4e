namespace Walrus.Core.Bcs;

/// <summary>A type that has a single canonical BCS encoding.</summary>
public interface IBcs<TSelf> where TSelf : IBcs<TSelf>
{
    /// <summary>Appends the canonical bytes.</summary>
    void Write(BcsWriter writer);

    /// <summary>Reads one value and advances the reader past it.</summary>
    /// <exception cref="BcsException">The bytes are not the canonical form of a value.</exception>
    static abstract TSelf Read(ref BcsReader reader);
}

/// <summary>Converts complete values to and from BCS bytes.</summary>
internal static class BcsFormat
{
    private const int LargestKeptBuffer = 64 * 1024;

    [ThreadStatic]
    private static BcsWriter? _idle;

    /// <summary>Returns the canonical encoding of <paramref name="value"/>.</summary>
    public static byte[] ToBytes<T>(T value) where T : IBcs<T>
    {
        // Clear the cached writer while it is in use, because a value may call this method recursively for a nested value.
        BcsWriter writer = _idle ?? new BcsWriter();
        _idle = null;
        value.Write(writer);
        byte[] bytes = writer.ToArray();
        writer.Clear();
        if (bytes.Length <= LargestKeptBuffer)
            _idle = writer;
        return bytes;
    }

    /// <summary>Decodes a value from its canonical encoding. The value must occupy all of <paramref name="bytes"/>.</summary>
    /// <exception cref="BcsException">The input is truncated, is not canonical, or has trailing bytes.</exception>
    public static T FromBytes<T>(ReadOnlySpan<byte> bytes) where T : IBcs<T>
    {
        BcsReader reader = new(bytes);
        T value = T.Read(ref reader);
        reader.End();
        return value;
    }
}

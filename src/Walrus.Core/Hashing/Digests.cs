using Walrus.Core.Identifiers;

namespace Walrus.Core.Hashing;

/// <summary>Converts consecutive digests to and from <see cref="Bytes32"/> values, whose byte order in memory is different.</summary>
internal static class Digests
{
    public static void Read(ReadOnlySpan<byte> bytes, Span<Bytes32> values)
    {
        for (int i = 0; i < values.Length; i++)
            values[i] = new Bytes32(bytes.Slice(i * Bytes32.Length, Bytes32.Length));
    }

    public static void Write(ReadOnlySpan<Bytes32> values, Span<byte> bytes)
    {
        for (int i = 0; i < values.Length; i++)
            values[i].CopyTo(bytes[(i * Bytes32.Length)..]);
    }
}

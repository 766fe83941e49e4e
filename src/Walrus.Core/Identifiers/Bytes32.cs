using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

/// <summary>
/// A 32-byte value, which is used for all hashes and ids. Values sort bytewise, which matches their order in node databases and shard
/// transfers.
/// </summary>
[JsonConverter(typeof(IdJsonConverter<Bytes32>)), TypeConverter(typeof(IdTypeConverter<Bytes32>))]
public readonly struct Bytes32 : IEquatable<Bytes32>, IComparable<Bytes32>, IParsable<Bytes32>
{
    /// <summary>Length in bytes.</summary>
    public const int Length = 32;

    // The bytes are stored as big-endian words, so that comparing the words in order is equivalent to comparing the bytes.
    private readonly ulong _w0, _w1, _w2, _w3;

    /// <summary>Copies exactly 32 bytes.</summary>
    /// <exception cref="ArgumentException"><paramref name="bytes"/> is not 32 bytes long.</exception>
    public Bytes32(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length)
            throw new ArgumentException($"Expected {Length} bytes, got {bytes.Length}.", nameof(bytes));
        _w0 = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        _w1 = BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
        _w2 = BinaryPrimitives.ReadUInt64BigEndian(bytes[16..]);
        _w3 = BinaryPrimitives.ReadUInt64BigEndian(bytes[24..]);
    }

    /// <summary>Tries to parse exactly 64 hexadecimal digits.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out Bytes32 bytes)
    {
        Span<byte> buffer = stackalloc byte[Length];
        bool ok = text is { Length: 2 * Length } && Convert.FromHexString(text, buffer, out _, out _) == OperationStatus.Done;
        bytes = ok ? new Bytes32(buffer) : default;
        return ok;
    }

    /// <summary>Parses exactly 64 hexadecimal digits.</summary>
    /// <exception cref="FormatException">The string is not 64 hexadecimal digits.</exception>
    public static Bytes32 Parse(string text) => TryParse(text, out Bytes32 parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not 64 hexadecimal digits.");

    static Bytes32 IParsable<Bytes32>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<Bytes32>.TryParse(string? s, IFormatProvider? provider, out Bytes32 result) => TryParse(s, out result);

    /// <summary>Writes the 32 bytes to the start of <paramref name="destination"/>.</summary>
    public void CopyTo(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, _w0);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], _w1);
        BinaryPrimitives.WriteUInt64BigEndian(destination[16..], _w2);
        BinaryPrimitives.WriteUInt64BigEndian(destination[24..], _w3);
    }

    /// <summary>Copies the bytes to a new array.</summary>
    public byte[] ToArray()
    {
        byte[] bytes = new byte[Length];
        CopyTo(bytes);
        return bytes;
    }

    /// <summary>Reads the bytes as a big-endian integer and returns the remainder, as required for shard rotation.</summary>
    /// <param name="modulus">A value from 1 to 65535.</param>
    public int ModuloBigEndian(int modulus)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(modulus);
        ulong m = (ulong)modulus, twoTo64 = (ulong.MaxValue % m + 1) % m, rest = 0;
        foreach (ulong word in (ReadOnlySpan<ulong>)[_w0, _w1, _w2, _w3])
            rest = (rest * twoTo64 + word % m) % m;
        return (int)rest;
    }

    /// <summary>Returns the bit at <paramref name="index"/>, counting from the most significant bit of the first byte.</summary>
    public bool Bit(int index)
    {
        ulong word = (index >> 6) switch { 0 => _w0, 1 => _w1, 2 => _w2, _ => _w3 };
        return (word >> (63 - (index & 63)) & 1) != 0;
    }

    /// <inheritdoc/>
    public bool Equals(Bytes32 other) => _w0 == other._w0 && _w1 == other._w1 && _w2 == other._w2 && _w3 == other._w3;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Bytes32 other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(_w0, _w1, _w2, _w3);

    /// <inheritdoc/>
    public int CompareTo(Bytes32 other)
    {
        int order = _w0.CompareTo(other._w0);
        if (order == 0)
            order = _w1.CompareTo(other._w1);
        if (order == 0)
            order = _w2.CompareTo(other._w2);
        return order != 0 ? order : _w3.CompareTo(other._w3);
    }

    /// <summary>Formats the bytes as lowercase hexadecimal digits, without a prefix.</summary>
    public override string ToString() => Convert.ToHexStringLower(ToArray());

    /// <summary>Returns whether the two values are equal.</summary>
    public static bool operator ==(Bytes32 left, Bytes32 right) => left.Equals(right);

    /// <summary>Returns whether the two values differ.</summary>
    public static bool operator !=(Bytes32 left, Bytes32 right) => !left.Equals(right);

    /// <summary>Returns whether <paramref name="left"/> is less than <paramref name="right"/> in bytewise order.</summary>
    public static bool operator <(Bytes32 left, Bytes32 right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether <paramref name="left"/> is greater than <paramref name="right"/> in bytewise order.</summary>
    public static bool operator >(Bytes32 left, Bytes32 right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether <paramref name="left"/> is less than or equal to <paramref name="right"/> in bytewise order.</summary>
    public static bool operator <=(Bytes32 left, Bytes32 right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether <paramref name="left"/> is greater than or equal to <paramref name="right"/> in bytewise order.</summary>
    public static bool operator >=(Bytes32 left, Bytes32 right) => left.CompareTo(right) >= 0;
}

using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;

namespace Walrus.Core.Identifiers;

/// <summary>The address of an account, which holds WAL and owns blobs. It is a hash of the public key, and safe to share.</summary>
[JsonConverter(typeof(IdJsonConverter<Address>)), TypeConverter(typeof(IdTypeConverter<Address>))]
public readonly record struct Address(Bytes32 Bytes) : IComparable<Address>, IBcs<Address>, IParsable<Address>
{
    /// <summary>Creates the value from exactly 32 bytes.</summary>
    public Address(ReadOnlySpan<byte> bytes) : this(new Bytes32(bytes)) { }

    /// <summary>Parses <c>0x</c> followed by up to 64 hexadecimal digits. Shorter values are padded with leading zeros.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out Address id)
    {
        bool ok = HexText.TryParse(text, out Bytes32 bytes);
        id = new Address(bytes);
        return ok;
    }

    /// <summary>Parses <c>0x</c> followed by up to 64 hexadecimal digits.</summary>
    /// <exception cref="FormatException">The string is not 0x followed by up to 64 hexadecimal digits.</exception>
    public static Address Parse(string text) =>
        TryParse(text, out Address id) ? id : throw new FormatException($"'{text}' is not 0x and up to 64 hexadecimal digits.");

    /// <summary>Parses an address that is to receive something. One with fewer than 64 digits has lost some, and has no owner.</summary>
    internal static bool TryParseRecipient([NotNullWhen(true)] string? text, out Address id) =>
        TryParse(text, out id) && text.Length == "0x".Length + 2 * Bytes32.Length;

    static Address IParsable<Address>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<Address>.TryParse(string? s, IFormatProvider? provider, out Address result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(Address other) => Bytes.CompareTo(other.Bytes);

    /// <summary>Formats the value as <c>0x</c> followed by 64 lowercase hexadecimal digits.</summary>
    public override string ToString() => HexText.Format(Bytes);

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Bytes32(Bytes);

    /// <inheritdoc/>
    public static Address Read(ref BcsReader reader) => new(reader.Bytes32());

    /// <summary>Returns whether <paramref name="left"/> is less than <paramref name="right"/> in bytewise order.</summary>
    public static bool operator <(Address left, Address right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether <paramref name="left"/> is greater than <paramref name="right"/> in bytewise order.</summary>
    public static bool operator >(Address left, Address right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether <paramref name="left"/> is less than or equal to <paramref name="right"/> in bytewise order.</summary>
    public static bool operator <=(Address left, Address right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether <paramref name="left"/> is greater than or equal to <paramref name="right"/> in bytewise order.</summary>
    public static bool operator >=(Address left, Address right) => left.CompareTo(right) >= 0;
}

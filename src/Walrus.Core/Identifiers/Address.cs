using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;

namespace Walrus.Core.Identifiers;

/// <summary>The address of an account, which holds WAL and owns blobs. It is a hash of the public key, and safe to share.</summary>
[JsonConverter(typeof(IdJsonConverter<Address>)), TypeConverter(typeof(IdTypeConverter<Address>))]
public readonly record struct Address(Bytes32 Bytes) : IComparable<Address>, IBcs<Address>, IParsable<Address>
{
    /// <summary>Identifier from exactly 32 bytes.</summary>
    public Address(ReadOnlySpan<byte> bytes) : this(new Bytes32(bytes)) { }

    /// <summary>Parses <c>0x</c> and up to 64 hexadecimal digits, padded on the left.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out Address id)
    {
        bool ok = HexText.TryParse(text, out Bytes32 bytes);
        id = new Address(bytes);
        return ok;
    }

    /// <summary>Parses the text form.</summary>
    /// <exception cref="FormatException">The text is not 0x and hexadecimal digits.</exception>
    public static Address Parse(string text) =>
        TryParse(text, out Address id) ? id : throw new FormatException($"'{text}' is not 0x and up to 64 hexadecimal digits.");

    static Address IParsable<Address>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<Address>.TryParse(string? s, IFormatProvider? provider, out Address result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(Address other) => Bytes.CompareTo(other.Bytes);

    /// <summary><c>0x</c> and 64 lowercase hexadecimal digits.</summary>
    public override string ToString() => HexText.Format(Bytes);

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Bytes32(Bytes);

    /// <inheritdoc/>
    public static Address Read(ref BcsReader reader) => new(reader.Bytes32());

    /// <summary>Whether <paramref name="left"/> comes first bytewise.</summary>
    public static bool operator <(Address left, Address right) => left.CompareTo(right) < 0;

    /// <summary>Whether <paramref name="left"/> comes last bytewise.</summary>
    public static bool operator >(Address left, Address right) => left.CompareTo(right) > 0;

    /// <summary>Whether <paramref name="left"/> comes first or equals.</summary>
    public static bool operator <=(Address left, Address right) => left.CompareTo(right) <= 0;

    /// <summary>Whether <paramref name="left"/> comes last or equals.</summary>
    public static bool operator >=(Address left, Address right) => left.CompareTo(right) >= 0;
}

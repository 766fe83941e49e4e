using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;

namespace Walrus.Core.Identifiers;

/// <summary>The id of a record on the ledger, such as one stored copy of a blob, a stake or a storage node.</summary>
[JsonConverter(typeof(IdJsonConverter<ObjectId>)), TypeConverter(typeof(IdTypeConverter<ObjectId>))]
public readonly record struct ObjectId(Bytes32 Bytes) : IComparable<ObjectId>, IBcs<ObjectId>, IParsable<ObjectId>
{
    /// <summary>Identifier from exactly 32 bytes.</summary>
    public ObjectId(ReadOnlySpan<byte> bytes) : this(new Bytes32(bytes)) { }

    /// <summary>Parses <c>0x</c> and up to 64 hexadecimal digits, padded on the left.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out ObjectId id)
    {
        bool ok = HexText.TryParse(text, out Bytes32 bytes);
        id = new ObjectId(bytes);
        return ok;
    }

    /// <summary>Parses the text form.</summary>
    /// <exception cref="FormatException">The text is not 0x and hexadecimal digits.</exception>
    public static ObjectId Parse(string text) =>
        TryParse(text, out ObjectId id) ? id : throw new FormatException($"'{text}' is not 0x and up to 64 hexadecimal digits.");

    static ObjectId IParsable<ObjectId>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<ObjectId>.TryParse(string? s, IFormatProvider? provider, out ObjectId result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(ObjectId other) => Bytes.CompareTo(other.Bytes);

    /// <summary><c>0x</c> and 64 lowercase hexadecimal digits.</summary>
    public override string ToString() => HexText.Format(Bytes);

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Bytes32(Bytes);

    /// <inheritdoc/>
    public static ObjectId Read(ref BcsReader reader) => new(reader.Bytes32());

    /// <summary>Whether <paramref name="left"/> comes first bytewise.</summary>
    public static bool operator <(ObjectId left, ObjectId right) => left.CompareTo(right) < 0;

    /// <summary>Whether <paramref name="left"/> comes last bytewise.</summary>
    public static bool operator >(ObjectId left, ObjectId right) => left.CompareTo(right) > 0;

    /// <summary>Whether <paramref name="left"/> comes first or equals.</summary>
    public static bool operator <=(ObjectId left, ObjectId right) => left.CompareTo(right) <= 0;

    /// <summary>Whether <paramref name="left"/> comes last or equals.</summary>
    public static bool operator >=(ObjectId left, ObjectId right) => left.CompareTo(right) >= 0;
}

using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;

namespace Walrus.Core.Identifiers;

/// <summary>The id of a record on the ledger, such as one stored copy of a blob, a stake or a storage node.</summary>
[JsonConverter(typeof(IdJsonConverter<ObjectId>)), TypeConverter(typeof(IdTypeConverter<ObjectId>))]
public readonly record struct ObjectId(Bytes32 Bytes) : IComparable<ObjectId>, IBcs<ObjectId>, IParsable<ObjectId>
{
    /// <summary>Creates the value from exactly 32 bytes.</summary>
    public ObjectId(ReadOnlySpan<byte> bytes) : this(new Bytes32(bytes)) { }

    /// <summary>Parses <c>0x</c> followed by up to 64 hexadecimal digits. Shorter values are padded with leading zeros.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out ObjectId id)
    {
        bool ok = HexText.TryParse(text, out Bytes32 bytes);
        id = new ObjectId(bytes);
        return ok;
    }

    /// <summary>Parses <c>0x</c> followed by up to 64 hexadecimal digits.</summary>
    /// <exception cref="FormatException">The string is not 0x followed by up to 64 hexadecimal digits.</exception>
    public static ObjectId Parse(string text) =>
        TryParse(text, out ObjectId id) ? id : throw new FormatException($"'{text}' is not 0x and up to 64 hexadecimal digits.");

    static ObjectId IParsable<ObjectId>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<ObjectId>.TryParse(string? s, IFormatProvider? provider, out ObjectId result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(ObjectId other) => Bytes.CompareTo(other.Bytes);

    /// <summary>Formats the value as <c>0x</c> followed by 64 lowercase hexadecimal digits.</summary>
    public override string ToString() => HexText.Format(Bytes);

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Bytes32(Bytes);

    /// <inheritdoc/>
    public static ObjectId Read(ref BcsReader reader) => new(reader.Bytes32());

    /// <summary>Returns whether <paramref name="left"/> is less than <paramref name="right"/> in bytewise order.</summary>
    public static bool operator <(ObjectId left, ObjectId right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether <paramref name="left"/> is greater than <paramref name="right"/> in bytewise order.</summary>
    public static bool operator >(ObjectId left, ObjectId right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether <paramref name="left"/> is less than or equal to <paramref name="right"/> in bytewise order.</summary>
    public static bool operator <=(ObjectId left, ObjectId right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether <paramref name="left"/> is greater than or equal to <paramref name="right"/> in bytewise order.</summary>
    public static bool operator >=(ObjectId left, ObjectId right) => left.CompareTo(right) >= 0;
}

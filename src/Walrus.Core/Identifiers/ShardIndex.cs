using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

/// <summary>A shard, from 0 to n - 1: the unit in which storage is assigned to nodes.</summary>
[JsonConverter(typeof(NumberJsonConverter<ShardIndex>)), TypeConverter(typeof(NumberTypeConverter<ShardIndex>))]
public readonly record struct ShardIndex(ushort Value) : IComparable<ShardIndex>, IParsable<ShardIndex>
{
    /// <summary>Index from an integer that must fit 16 bits.</summary>
    /// <exception cref="OverflowException">The value is negative or above 65535.</exception>
    public ShardIndex(int value) : this(checked((ushort)value)) { }

    /// <summary>Parses decimal digits.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out ShardIndex index)
    {
        bool ok = ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort value);
        index = new ShardIndex(value);
        return ok;
    }

    /// <summary>Parses the text form.</summary>
    /// <exception cref="FormatException">The text is not a shard index.</exception>
    public static ShardIndex Parse(string text) => TryParse(text, out ShardIndex parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not a shard index: a number from 0 to 65535.");

    static ShardIndex IParsable<ShardIndex>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<ShardIndex>.TryParse(string? s, IFormatProvider? provider, out ShardIndex result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(ShardIndex other) => Value.CompareTo(other.Value);

    /// <summary>Decimal form.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Whether <paramref name="left"/> comes first.</summary>
    public static bool operator <(ShardIndex left, ShardIndex right) => left.Value < right.Value;

    /// <summary>Whether <paramref name="left"/> comes last.</summary>
    public static bool operator >(ShardIndex left, ShardIndex right) => left.Value > right.Value;

    /// <summary>Whether <paramref name="left"/> comes first or equals.</summary>
    public static bool operator <=(ShardIndex left, ShardIndex right) => left.Value <= right.Value;

    /// <summary>Whether <paramref name="left"/> comes last or equals.</summary>
    public static bool operator >=(ShardIndex left, ShardIndex right) => left.Value >= right.Value;
}

using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

/// <summary>The index of a shard, from 0 to n - 1. Shards are the units in which storage is assigned to nodes.</summary>
[JsonConverter(typeof(NumberJsonConverter<ShardIndex>)), TypeConverter(typeof(NumberTypeConverter<ShardIndex>))]
public readonly record struct ShardIndex(ushort Value) : IComparable<ShardIndex>, IParsable<ShardIndex>
{
    /// <summary>Creates an index from an integer, which must fit in 16 bits.</summary>
    /// <exception cref="OverflowException">The value is negative or above 65535.</exception>
    public ShardIndex(int value) : this(checked((ushort)value)) { }

    /// <summary>Tries to parse an index from a decimal string.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out ShardIndex index)
    {
        bool ok = ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort value);
        index = new ShardIndex(value);
        return ok;
    }

    /// <summary>Parses an index from a decimal string.</summary>
    /// <exception cref="FormatException">The string is not a number from 0 to 65535.</exception>
    public static ShardIndex Parse(string text) => TryParse(text, out ShardIndex parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not a shard index: a number from 0 to 65535.");

    static ShardIndex IParsable<ShardIndex>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<ShardIndex>.TryParse(string? s, IFormatProvider? provider, out ShardIndex result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(ShardIndex other) => Value.CompareTo(other.Value);

    /// <summary>Formats the index as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns whether <paramref name="left"/> is less than <paramref name="right"/>.</summary>
    public static bool operator <(ShardIndex left, ShardIndex right) => left.Value < right.Value;

    /// <summary>Returns whether <paramref name="left"/> is greater than <paramref name="right"/>.</summary>
    public static bool operator >(ShardIndex left, ShardIndex right) => left.Value > right.Value;

    /// <summary>Returns whether <paramref name="left"/> is less than or equal to <paramref name="right"/>.</summary>
    public static bool operator <=(ShardIndex left, ShardIndex right) => left.Value <= right.Value;

    /// <summary>Returns whether <paramref name="left"/> is greater than or equal to <paramref name="right"/>.</summary>
    public static bool operator >=(ShardIndex left, ShardIndex right) => left.Value >= right.Value;
}

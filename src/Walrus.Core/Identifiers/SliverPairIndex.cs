using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

/// <summary>The index of a sliver pair. Pair p consists of primary sliver p and secondary sliver n - 1 - p.</summary>
[JsonConverter(typeof(NumberJsonConverter<SliverPairIndex>)), TypeConverter(typeof(NumberTypeConverter<SliverPairIndex>))]
public readonly record struct SliverPairIndex(ushort Value) : IComparable<SliverPairIndex>, IParsable<SliverPairIndex>
{
    /// <summary>Creates an index from an integer, which must fit in 16 bits.</summary>
    /// <exception cref="OverflowException">The value is negative or above 65535.</exception>
    public SliverPairIndex(int value) : this(checked((ushort)value)) { }

    /// <summary>Tries to parse an index from a decimal string.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out SliverPairIndex index)
    {
        bool ok = ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort value);
        index = new SliverPairIndex(value);
        return ok;
    }

    /// <summary>Parses an index from a decimal string.</summary>
    /// <exception cref="FormatException">The string is not a number from 0 to 65535.</exception>
    public static SliverPairIndex Parse(string text) => TryParse(text, out SliverPairIndex parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not a sliver pair index: a number from 0 to 65535.");

    static SliverPairIndex IParsable<SliverPairIndex>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<SliverPairIndex>.TryParse(string? s, IFormatProvider? provider, out SliverPairIndex result) =>
        TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(SliverPairIndex other) => Value.CompareTo(other.Value);

    /// <summary>Formats the index as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns whether <paramref name="left"/> is less than <paramref name="right"/>.</summary>
    public static bool operator <(SliverPairIndex left, SliverPairIndex right) => left.Value < right.Value;

    /// <summary>Returns whether <paramref name="left"/> is greater than <paramref name="right"/>.</summary>
    public static bool operator >(SliverPairIndex left, SliverPairIndex right) => left.Value > right.Value;

    /// <summary>Returns whether <paramref name="left"/> is less than or equal to <paramref name="right"/>.</summary>
    public static bool operator <=(SliverPairIndex left, SliverPairIndex right) => left.Value <= right.Value;

    /// <summary>Returns whether <paramref name="left"/> is greater than or equal to <paramref name="right"/>.</summary>
    public static bool operator >=(SliverPairIndex left, SliverPairIndex right) => left.Value >= right.Value;
}

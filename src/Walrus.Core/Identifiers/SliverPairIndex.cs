using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

/// <summary>A sliver pair: primary sliver p with secondary sliver n - 1 - p.</summary>
[JsonConverter(typeof(NumberJsonConverter<SliverPairIndex>)), TypeConverter(typeof(NumberTypeConverter<SliverPairIndex>))]
public readonly record struct SliverPairIndex(ushort Value) : IComparable<SliverPairIndex>, IParsable<SliverPairIndex>
{
    /// <summary>Index from an integer that must fit 16 bits.</summary>
    /// <exception cref="OverflowException">The value is negative or above 65535.</exception>
    public SliverPairIndex(int value) : this(checked((ushort)value)) { }

    /// <summary>Parses decimal digits.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out SliverPairIndex index)
    {
        bool ok = ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort value);
        index = new SliverPairIndex(value);
        return ok;
    }

    /// <summary>Parses the text form.</summary>
    /// <exception cref="FormatException">The text is not a sliver pair index.</exception>
    public static SliverPairIndex Parse(string text) => TryParse(text, out SliverPairIndex parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not a sliver pair index: a number from 0 to 65535.");

    static SliverPairIndex IParsable<SliverPairIndex>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<SliverPairIndex>.TryParse(string? s, IFormatProvider? provider, out SliverPairIndex result) =>
        TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(SliverPairIndex other) => Value.CompareTo(other.Value);

    /// <summary>Decimal form.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Whether <paramref name="left"/> comes first.</summary>
    public static bool operator <(SliverPairIndex left, SliverPairIndex right) => left.Value < right.Value;

    /// <summary>Whether <paramref name="left"/> comes last.</summary>
    public static bool operator >(SliverPairIndex left, SliverPairIndex right) => left.Value > right.Value;

    /// <summary>Whether <paramref name="left"/> comes first or equals.</summary>
    public static bool operator <=(SliverPairIndex left, SliverPairIndex right) => left.Value <= right.Value;

    /// <summary>Whether <paramref name="left"/> comes last or equals.</summary>
    public static bool operator >=(SliverPairIndex left, SliverPairIndex right) => left.Value >= right.Value;
}

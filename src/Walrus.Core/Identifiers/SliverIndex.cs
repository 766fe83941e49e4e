using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

/// <summary>Position of a sliver on its own axis: row of a primary, column of a secondary sliver.</summary>
[JsonConverter(typeof(NumberJsonConverter<SliverIndex>)), TypeConverter(typeof(NumberTypeConverter<SliverIndex>))]
public readonly record struct SliverIndex(ushort Value) : IComparable<SliverIndex>, IParsable<SliverIndex>
{
    /// <summary>Index from an integer that must fit 16 bits.</summary>
    /// <exception cref="OverflowException">The value is negative or above 65535.</exception>
    public SliverIndex(int value) : this(checked((ushort)value)) { }

    /// <summary>Parses decimal digits.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out SliverIndex index)
    {
        bool ok = ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort value);
        index = new SliverIndex(value);
        return ok;
    }

    /// <summary>Parses the text form.</summary>
    /// <exception cref="FormatException">The text is not a sliver index.</exception>
    public static SliverIndex Parse(string text) => TryParse(text, out SliverIndex parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not a sliver index: a number from 0 to 65535.");

    static SliverIndex IParsable<SliverIndex>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<SliverIndex>.TryParse(string? s, IFormatProvider? provider, out SliverIndex result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(SliverIndex other) => Value.CompareTo(other.Value);

    /// <summary>Decimal form.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Whether <paramref name="left"/> comes first.</summary>
    public static bool operator <(SliverIndex left, SliverIndex right) => left.Value < right.Value;

    /// <summary>Whether <paramref name="left"/> comes last.</summary>
    public static bool operator >(SliverIndex left, SliverIndex right) => left.Value > right.Value;

    /// <summary>Whether <paramref name="left"/> comes first or equals.</summary>
    public static bool operator <=(SliverIndex left, SliverIndex right) => left.Value <= right.Value;

    /// <summary>Whether <paramref name="left"/> comes last or equals.</summary>
    public static bool operator >=(SliverIndex left, SliverIndex right) => left.Value >= right.Value;
}

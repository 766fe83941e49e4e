using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

/// <summary>
/// The index of a sliver on its own axis. This is the row number of a primary sliver, or the column number of a secondary sliver.
/// </summary>
[JsonConverter(typeof(NumberJsonConverter<SliverIndex>)), TypeConverter(typeof(NumberTypeConverter<SliverIndex>))]
public readonly record struct SliverIndex(ushort Value) : IComparable<SliverIndex>, IParsable<SliverIndex>
{
    /// <summary>Creates an index from an integer, which must fit in 16 bits.</summary>
    /// <exception cref="OverflowException">The value is negative or above 65535.</exception>
    public SliverIndex(int value) : this(checked((ushort)value)) { }

    /// <summary>Tries to parse an index from a decimal string.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out SliverIndex index)
    {
        bool ok = ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort value);
        index = new SliverIndex(value);
        return ok;
    }

    /// <summary>Parses an index from a decimal string.</summary>
    /// <exception cref="FormatException">The string is not a number from 0 to 65535.</exception>
    public static SliverIndex Parse(string text) => TryParse(text, out SliverIndex parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not a sliver index: a number from 0 to 65535.");

    static SliverIndex IParsable<SliverIndex>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<SliverIndex>.TryParse(string? s, IFormatProvider? provider, out SliverIndex result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(SliverIndex other) => Value.CompareTo(other.Value);

    /// <summary>Formats the index as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns whether <paramref name="left"/> is less than <paramref name="right"/>.</summary>
    public static bool operator <(SliverIndex left, SliverIndex right) => left.Value < right.Value;

    /// <summary>Returns whether <paramref name="left"/> is greater than <paramref name="right"/>.</summary>
    public static bool operator >(SliverIndex left, SliverIndex right) => left.Value > right.Value;

    /// <summary>Returns whether <paramref name="left"/> is less than or equal to <paramref name="right"/>.</summary>
    public static bool operator <=(SliverIndex left, SliverIndex right) => left.Value <= right.Value;

    /// <summary>Returns whether <paramref name="left"/> is greater than or equal to <paramref name="right"/>.</summary>
    public static bool operator >=(SliverIndex left, SliverIndex right) => left.Value >= right.Value;
}

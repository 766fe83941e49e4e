using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Walrus.Core.Identifiers;

/// <summary>The number of an epoch, the period in which a network sells storage. A blob expires when its end epoch begins.</summary>
[JsonConverter(typeof(NumberJsonConverter<Epoch>)), TypeConverter(typeof(NumberTypeConverter<Epoch>))]
public readonly record struct Epoch(uint Value) : IComparable<Epoch>, IParsable<Epoch>
{
    /// <summary>Returns the epoch that is <paramref name="count"/> epochs later.</summary>
    /// <exception cref="OverflowException">The sum does not fit in 32 bits.</exception>
    public Epoch Plus(uint count) => new(checked(Value + count));

    /// <summary>Tries to parse an epoch from a decimal string.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out Epoch epoch)
    {
        bool ok = uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint value);
        epoch = new Epoch(value);
        return ok;
    }

    /// <summary>Parses an epoch from a decimal string.</summary>
    /// <exception cref="FormatException">The string is not a valid epoch number.</exception>
    public static Epoch Parse(string text) => TryParse(text, out Epoch parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not an epoch: a number from 0 to 4294967295.");

    static Epoch IParsable<Epoch>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<Epoch>.TryParse(string? s, IFormatProvider? provider, out Epoch result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(Epoch other) => Value.CompareTo(other.Value);

    /// <summary>Formats the epoch as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns whether <paramref name="left"/> is earlier than <paramref name="right"/>.</summary>
    public static bool operator <(Epoch left, Epoch right) => left.Value < right.Value;

    /// <summary>Returns whether <paramref name="left"/> is later than <paramref name="right"/>.</summary>
    public static bool operator >(Epoch left, Epoch right) => left.Value > right.Value;

    /// <summary>Returns whether <paramref name="left"/> is earlier than or equal to <paramref name="right"/>.</summary>
    public static bool operator <=(Epoch left, Epoch right) => left.Value <= right.Value;

    /// <summary>Returns whether <paramref name="left"/> is later than or equal to <paramref name="right"/>.</summary>
    public static bool operator >=(Epoch left, Epoch right) => left.Value >= right.Value;
}

using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Recovery;

/// <summary>Identifies the cell of the expanded matrix at which a primary and a secondary sliver intersect.</summary>
/// <param name="Primary">The row, which is the index of the primary sliver.</param>
/// <param name="Secondary">The column, which is the index of the secondary sliver.</param>
internal readonly record struct SymbolId(SliverIndex Primary, SliverIndex Secondary) : IBcs<SymbolId>
{
    /// <summary>Tries to parse a string such as <c>999-32</c>.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out SymbolId id)
    {
        id = default;
        string[] parts = text?.Split('-') ?? [];
        if (parts.Length != 2 || !TryParseIndex(parts[0], out SliverIndex primary) || !TryParseIndex(parts[1], out SliverIndex secondary))
            return false;
        id = new SymbolId(primary, secondary);
        return true;
    }

    /// <summary>Parses a string such as <c>999-32</c>.</summary>
    /// <exception cref="FormatException">The string is not two 16-bit numbers joined by a hyphen.</exception>
    public static SymbolId Parse(string text) =>
        TryParse(text, out SymbolId id) ? id : throw new FormatException($"'{text}' is not a symbol id such as 999-32.");

    /// <summary>Formats the row and the column as decimal numbers, joined by a hyphen.</summary>
    public override string ToString() => $"{Primary}-{Secondary}";

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U16(Primary.Value);
        writer.U16(Secondary.Value);
    }

    /// <inheritdoc/>
    public static SymbolId Read(ref BcsReader reader) => new(new SliverIndex(reader.U16()), new SliverIndex(reader.U16()));

    private static bool TryParseIndex(string text, out SliverIndex index)
    {
        bool ok = ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort value);
        index = new SliverIndex(value);
        return ok;
    }
}

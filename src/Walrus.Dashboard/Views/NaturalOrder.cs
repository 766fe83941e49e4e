using System.Text.RegularExpressions;

namespace Walrus.Dashboard.Views;

/// <summary>Compares names in natural order, so that node-2 sorts before node-10.</summary>
internal sealed partial class NaturalOrder : IComparer<string>
{
    private const int Digits = 12;

    /// <summary>A case-insensitive natural order comparer.</summary>
    public static NaturalOrder Comparer { get; } = new();

    /// <inheritdoc/>
    public int Compare(string? x, string? y) => string.Compare(KeyOf(x), KeyOf(y), StringComparison.OrdinalIgnoreCase);

    internal static string KeyOf(string? name) => Number().Replace(name ?? "", static number => number.Value.PadLeft(Digits, '0'));

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number();
}

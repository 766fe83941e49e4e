using System.Globalization;

namespace Walrus.Dashboard.Views;

/// <summary>
/// Generates any number of colors for shard holders. They range from blue to purple, because red, amber and green mean health. Adjacent
/// ones differ the most.
/// </summary>
internal static class Hue
{
    // With this step, colors of the same lightness are far apart in hue.
    private const double Step = 0.475;
    private const double First = 222, Range = 102;

    /// <summary>Returns the color with the given <paramref name="index"/>. It is legible on both light and dark backgrounds.</summary>
    public static string Of(int index) => string.Create(
        CultureInfo.InvariantCulture,
        $"oklch({(index % 3) switch { 0 => 0.63, 1 => 0.78, _ => 0.48 }} 0.13 {First + index * Step % 1 * Range:0})");
}

using System.Globalization;

namespace Walrus.Dashboard.Views;

/// <summary>
/// Generates any number of colors for shard holders. The colors have equal saturation, and adjacent ones differ the most.
/// </summary>
public static class Hue
{
    private const double GoldenAngle = 137.508;
    private const double First = 250;

    /// <summary>Returns the color with the given <paramref name="index"/>. It is legible on both light and dark backgrounds.</summary>
    public static string Of(int index) => string.Create(
        CultureInfo.InvariantCulture,
        $"oklch({(index % 3) switch { 0 => 0.62, 1 => 0.7, _ => 0.55 }} 0.12 {(First + index * GoldenAngle) % 360:0})");
}

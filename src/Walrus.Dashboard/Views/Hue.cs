using System.Globalization;

namespace Walrus.Dashboard.Views;

/// <summary>Colours for as many holders of shards as there are: equally strong, and neighbours differ most.</summary>
public static class Hue
{
    private const double GoldenAngle = 137.508;
    private const double First = 250;

    /// <summary>Colour number <paramref name="index"/>, clear on light and dark.</summary>
    public static string Of(int index) => string.Create(
        CultureInfo.InvariantCulture,
        $"oklch({(index % 3) switch { 0 => 0.62, 1 => 0.7, _ => 0.55 }} 0.12 {(First + index * GoldenAngle) % 360:0})");
}

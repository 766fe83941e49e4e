using System.Globalization;

namespace Walrus.Dashboard.Pictures;

/// <summary>
/// Draws shards as squares in a grid. Squares of one kind share a single path, so that a thousand of them render cheaply.
/// </summary>
internal static class Squares
{
    /// <summary>The distance from one square to the next.</summary>
    public const int Step = 20;

    private const int Size = 17;

    /// <summary>Returns the SVG path for the squares of the given shards.</summary>
    /// <param name="shards">The shard indexes.</param>
    /// <param name="columns">The number of squares in a row.</param>
    /// <param name="inset">The amount by which each square is shrunk on every side.</param>
    public static string Draw(IEnumerable<int> shards, int columns, int inset = 0)
    {
        int side = Size - 2 * inset;
        return string.Concat(shards.Select(shard => string.Create(
            CultureInfo.InvariantCulture,
            $"M{shard % columns * Step + 1 + inset} {shard / columns * Step + 1 + inset}h{side}v{side}h-{side}z")));
    }

    /// <summary>Returns the SVG path for a cross in the square of each given shard.</summary>
    public static string Cross(IEnumerable<int> shards, int columns) => string.Concat(shards.Select(shard => string.Create(
        CultureInfo.InvariantCulture, $"M{shard % columns * Step + 6} {shard / columns * Step + 6}l7 7m0 -7l-7 7")));
}

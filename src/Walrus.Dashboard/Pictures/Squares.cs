using System.Globalization;

namespace Walrus.Dashboard.Pictures;

/// <summary>Draws shards as squares of a grid. Squares of one kind are one path, so that a thousand of them stay light.</summary>
internal static class Squares
{
    /// <summary>From one square to the next.</summary>
    public const int Step = 20;

    private const int Size = 17;

    /// <summary>The squares of some shards.</summary>
    /// <param name="shards">Their numbers.</param>
    /// <param name="columns">Squares in a row.</param>
    /// <param name="inset">How much smaller they are on each side.</param>
    public static string Draw(IEnumerable<int> shards, int columns, int inset = 0)
    {
        int side = Size - 2 * inset;
        return string.Concat(shards.Select(shard => string.Create(
            CultureInfo.InvariantCulture,
            $"M{shard % columns * Step + 1 + inset} {shard / columns * Step + 1 + inset}h{side}v{side}h-{side}z")));
    }
}

using Walrus.Cli.Staking;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Nodes;

/// <summary>Says how much data the next selection of the committee moves, and how long that should take.</summary>
internal static class MoveEstimate
{
    // Half of a gigabit link, or a third of a hard disk.
    private const int MegabytesPerSecond = 50;

    /// <summary>The size is an upper bound: the ledger counts space that is only reserved, and a blob's metadata for each shard.</summary>
    public static string Describe(ShardMarket market)
    {
        Dictionary<ObjectId, int> forecast = market.Forecast();
        int[] changes = [.. market.Nodes.Select(node => forecast.GetValueOrDefault(node.Id) - node.Shards)];
        return Describe(changes, bytesPerShard: (double)market.Body.UsedBytes.Value / market.Body.Shards);
    }

    /// <summary>All nodes work at the same time, so the one that sends or receives the most decides.</summary>
    /// <param name="changes">The shards that each node gains; negative if it loses some.</param>
    /// <param name="bytesPerShard">The size of a shard.</param>
    public static string Describe(int[] changes, double bytesPerShard)
    {
        double bytes = changes.Where(static change => change > 0).Sum() * bytesPerShard;
        if (bytes == 0)
            return "No data has to move.";
        int busiest = Math.Max(changes.Max(), -changes.Min());
        long seconds = (long)Math.Ceiling(busiest * bytesPerShard / (MegabytesPerSecond * 1e6));
        return $"Up to {RoundText.Size(bytes)} will move, which takes about {RoundText.Duration(seconds)} at {MegabytesPerSecond} MB/s.";
    }
}

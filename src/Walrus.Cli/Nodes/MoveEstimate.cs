using Walrus.Cli.Staking;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Nodes;

/// <summary>Estimates how much data the next committee selection moves, and how long that takes.</summary>
internal static class MoveEstimate
{
    // This is about half the speed of a gigabit link, or a third of the speed of a hard disk.
    private const int MegabytesPerSecond = 50;

    // Each blob takes requests and seeks, however small it is. This is about half of what a node heals across a round trip of 50 ms.
    private const int BlobsPerSecond = 50;

    /// <summary>
    /// Describes the upcoming move. The size is an upper bound, because the ledger also counts reserved space, and counts a blob's metadata
    /// for each shard.
    /// </summary>
    public static string Describe(ShardMarket market)
    {
        Dictionary<ObjectId, int> forecast = market.Forecast();
        int[] changes = [.. market.Nodes.Select(node => forecast.GetValueOrDefault(node.Id) - node.Shards)];
        return Describe(changes, bytesPerShard: (double)market.Body.UsedBytes.Value / market.Body.Shards, market.Body.CertifiedBlobs ?? 0);
    }

    /// <summary>
    /// Describes a move. All nodes work in parallel, so the node that sends or receives the most determines the duration.
    /// </summary>
    /// <param name="changes">The number of shards that each node gains, which is negative if it loses shards.</param>
    /// <param name="bytesPerShard">The size of a shard.</param>
    /// <param name="blobs">The number of blobs. Each has a part in every shard, so a node that gains any shard fetches them all.</param>
    public static string Describe(int[] changes, double bytesPerShard, long blobs)
    {
        double bytes = changes.Where(static change => change > 0).Sum() * bytesPerShard;
        if (bytes == 0)
            return "No data has to move.";
        int busiest = Math.Max(changes.Max(), -changes.Min());
        double seconds = (busiest * bytesPerShard / (MegabytesPerSecond * 1e6)) + ((double)blobs / BlobsPerSecond);
        string time = HumanText.RoundDuration((long)Math.Ceiling(seconds));
        string pace = blobs == 0 ? "" : $" and {BlobsPerSecond} blobs a second";
        string count = blobs == 0 ? "" : $" of {HumanText.Count(blobs, "blob")}";
        return $"Up to {HumanText.Size(bytes)}{count} will move, which takes about {time} at {MegabytesPerSecond} MB/s{pace}. "
            + "Busy nodes take longer.";
    }
}

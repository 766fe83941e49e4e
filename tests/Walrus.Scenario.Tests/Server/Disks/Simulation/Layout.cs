using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>
/// Describes a <see cref="SimulatedSite"/>: how many nodes, disks and shards it has, and how many disk failures it tolerates when healthy.
/// </summary>
internal sealed record Layout(int Nodes, int Disks, int Shards = 10)
{
    /// <summary>The minimum number of shards per node.</summary>
    public int Share => Shards / Nodes;

    /// <summary>
    /// The number of disks that can fail without stopping uploads or epoch changes. Both require a quorum, as does reading a compact blob.
    /// </summary>
    public int WriteMargin => FindMargin(EncodingType.Compact);

    public int CountNeededShards(EncodingType type) => new RedStuffParameters(Shards).ShardsToRead(type);

    /// <summary>
    /// Returns the number of disks that can fail without losing a blob. A node with several disks counts as lost if any of them fails.
    /// </summary>
    public int FindMargin(EncodingType type)
    {
        int groups = Math.Min(Nodes, Disks);
        int[] lightestFirst = [.. Enumerable.Range(0, groups).Select(group => (Shards + group) / groups)];
        return Enumerable.Range(1, groups).Count(lost => lightestFirst.SkipLast(lost).Sum() >= CountNeededShards(type));
    }

    public override string ToString() => $"{Nodes} nodes on {Disks} disks, with {Shards} shards";
}

using Walrus.Core.Parameters;

namespace Walrus.Server.Tests.Disks.Simulation;

/// <summary>The nodes and disks of a <see cref="SimulatedSite"/>, and the failures that they survive while nothing is wrong.</summary>
internal sealed record Layout(int Nodes, int Disks, int Shards = 10)
{
    /// <summary>The number of shards that every node has at least.</summary>
    public int Share => Shards / Nodes;

    /// <summary>The number of disks that uploads and epochs can do without. They need as many shards as a compact blob does.</summary>
    public int WriteMargin => FindMargin(isCompact: true);

    public int CountNeededShards(bool isCompact)
    {
        RedStuffParameters parameters = new(Shards);
        return isCompact ? parameters.SecondarySymbols : parameters.PrimarySymbols;
    }

    /// <summary>Returns the number of disks whose loss a blob survives. A node with several disks is lost with any of them.</summary>
    public int FindMargin(bool isCompact)
    {
        int groups = Math.Min(Nodes, Disks);
        int[] lightestFirst = [.. Enumerable.Range(0, groups).Select(group => (Shards + group) / groups)];
        return Enumerable.Range(1, groups).Count(lost => lightestFirst.SkipLast(lost).Sum() >= CountNeededShards(isCompact));
    }

    public override string ToString() => $"{Nodes} nodes on {Disks} disks, with {Shards} shards";
}

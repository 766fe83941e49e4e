namespace Walrus.Cluster.Tests;

/// <summary>A cluster to start.</summary>
/// <param name="Membership">Where its processes find each other.</param>
/// <param name="Nodes">Storage nodes, each a process.</param>
/// <param name="Shards">Shards of the network.</param>
/// <param name="Gateways">Gateways, each a process.</param>
internal sealed record ClusterPlan(Membership Membership, int Nodes, int Shards, int Gateways = 2)
{
    /// <summary>The server of this release, which lies beside the tests.</summary>
    public const string PresentServer = "Walrus.Server.dll";

    /// <summary>Epoch duration; long enough that no epoch ends in a test that does not ask for it.</summary>
    public TimeSpan Epoch { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The program that its processes run; that of another release by its whole path.</summary>
    public string Server { get; init; } = PresentServer;

    /// <summary>Whether all gateways pay from the first one's account.</summary>
    public bool SharesAccount { get; init; }

    /// <summary>Whether the nodes are reached through links that the test controls.</summary>
    public bool HasLinks { get; init; }

    /// <summary>Blocks that are in the journal before the first process starts.</summary>
    public long Blocks { get; init; }
}

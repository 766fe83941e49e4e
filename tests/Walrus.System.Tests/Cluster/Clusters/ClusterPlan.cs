namespace Walrus.System.Tests.Cluster.Clusters;

/// <summary>Describes a cluster to start. Each storage node and each gateway runs in its own process.</summary>
internal sealed record ClusterPlan(Membership Membership, int Nodes, int Shards, int Gateways = 2)
{
    /// <summary>The server assembly of the current release, which is in the test's output folder.</summary>
    public const string PresentServer = "Walrus.Server.dll";

    /// <summary>The epoch duration. The default is long enough that no epoch ends during a test.</summary>
    public TimeSpan Epoch { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The server assembly that the processes run. Use a full path for another release.</summary>
    public string Server { get; init; } = PresentServer;

    /// <summary>Whether all gateways pay from the first gateway's account.</summary>
    public bool SharesAccount { get; init; }

    /// <summary>Whether the nodes are reached through links that the test controls.</summary>
    public bool HasLinks { get; init; }

    /// <summary>The number of blocks in the journal before the first process starts.</summary>
    public long Blocks { get; init; }
}

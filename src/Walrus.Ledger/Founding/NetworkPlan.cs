namespace Walrus.Ledger.Founding;

/// <summary>The settings of a new network.</summary>
internal sealed record NetworkPlan
{
    /// <summary>The name of a local network that a server creates from its options.</summary>
    public const string LocalName = "walrus-local";

    /// <summary>The name of the network.</summary>
    public string Name { get; init; } = LocalName;

    /// <summary>The number of shards.</summary>
    public required int Shards { get; init; }

    /// <summary>The duration of an epoch.</summary>
    public required TimeSpan Epoch { get; init; }

    /// <summary>The URL of each storage node. Node i is named <c>node-i</c>.</summary>
    public required IReadOnlyList<Uri> NodeUrls { get; init; }

    /// <summary>The total number of encoded bytes that the nodes are willing to store.</summary>
    public required long Capacity { get; init; }

    /// <summary>The number of gateways. Each has its own account, which pays for the blobs that it stores.</summary>
    public int Gateways { get; init; } = 1;

    /// <summary>Whether one process runs all nodes. If so, they share a clock and pause only briefly for a storage challenge.</summary>
    public bool OneProcess { get; init; }

    /// <summary>Whether the nodes get network keys and HTTPS URLs.</summary>
    public bool Tls { get; init; }

    /// <summary>The name and capacity of each node. If null, the nodes are numbered and share <see cref="Capacity"/> equally.</summary>
    internal IReadOnlyList<(string Name, long Capacity)>? Founders { get; init; }

    /// <summary>Whether the committee orders the ledger from the first block.</summary>
    internal bool OrdersByCommittee { get; init; }

    /// <summary>Whether a development network starts with <c>Feature.OpenNetwork</c>. Other networks always do.</summary>
    internal bool OpenNetwork { get; init; }

    /// <summary>Whether a development network starts with <c>Feature.KeptShards</c>, as a production network does.</summary>
    internal bool KeepsShards { get; init; }

    /// <summary>
    /// Whether to omit the rules of release 1.2, to simulate a network that an earlier release created. Only tests set this.
    /// </summary>
    internal bool WithoutNewRules { get; init; }

    /// <summary>The largest number of nodes that share one disk.</summary>
    internal int NodesPerDisk { get; init; } = 1;

    /// <summary>Whether the S3 account starts with funds.</summary>
    internal bool FundsS3 { get; init; }

    /// <summary>Whether there is a funded development account.</summary>
    public required bool Development { get; init; }
}

namespace Walrus.Client.Founding;

/// <summary>The settings of a new network.</summary>
public sealed record NetworkPlan
{
    /// <summary>Name of a network that a server founds from its options, on the machine where it runs.</summary>
    public const string LocalName = "walrus-local";

    /// <summary>Name of the network.</summary>
    public string Name { get; init; } = LocalName;

    /// <summary>Shards of the network.</summary>
    public required int Shards { get; init; }

    /// <summary>Epoch duration.</summary>
    public required TimeSpan Epoch { get; init; }

    /// <summary>URL of each storage node; node i is called <c>node-i</c>.</summary>
    public required IReadOnlyList<Uri> NodeUrls { get; init; }

    /// <summary>Encoded bytes that all nodes together are willing to store.</summary>
    public required long Capacity { get; init; }

    /// <summary>Gateways with an account of their own, which pays for what they store.</summary>
    public int Gateways { get; init; } = 1;

    /// <summary>Whether one process runs all nodes: then they have one clock, and stop for a storage challenge only for a moment.</summary>
    public bool OneProcess { get; init; }

    /// <summary>Whether the nodes get network keys, and with them https URLs.</summary>
    public bool Tls { get; init; }

    /// <summary>The name and capacity of each node; null gives them numbers and equal shares of <see cref="Capacity"/>.</summary>
    internal IReadOnlyList<(string Name, long Capacity)>? Founders { get; init; }

    /// <summary>Whether the committee orders the ledger from the first block.</summary>
    internal bool OrdersByCommittee { get; init; }

    /// <summary>Whether a development network starts with <c>Feature.OpenNetwork</c>. All others do.</summary>
    internal bool OpenNetwork { get; init; }

    /// <summary>Whether the network lacks the rules of release 1.2, like one that was founded earlier. Only tests set it.</summary>
    internal bool WithoutNewRules { get; init; }

    /// <summary>How many nodes share the busiest disk.</summary>
    internal int NodesPerDisk { get; init; } = 1;

    /// <summary>Whether the account of S3 starts with funds.</summary>
    internal bool FundsS3 { get; init; }

    /// <summary>Whether there is a funded development account.</summary>
    public required bool Development { get; init; }
}

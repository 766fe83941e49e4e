namespace Walrus.S3.Tests.Simulation;

/// <summary>The settings of a simulated server, and the names of its buckets.</summary>
internal sealed record Layout(int Shards, int NodeMiB, int InlineKiB, string VaultEncoding)
{
    public const int Nodes = 4, EpochDays = 14;

    /// <summary>The buckets that start compact and full, and the one with versions and Object Lock.</summary>
    public const string Photos = "photos", Documents = "documents", Vault = "vault";

    /// <summary>The bucket in which the free space is tried out. It is always full rather than compact.</summary>
    public const string Probes = "probes";
}

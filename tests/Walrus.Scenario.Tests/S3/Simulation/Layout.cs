namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>The settings of a simulated server, and the names of its buckets.</summary>
internal sealed record Layout(int Shards, int NodeMiB, int InlineKiB, string VaultEncoding)
{
    public const int Nodes = 4, EpochDays = 14;

    /// <summary>
    /// <c>Photos</c> starts with the compact encoding, and <c>Documents</c> with the full encoding. <c>Vault</c> has versioning and Object
    /// Lock.
    /// </summary>
    public const string Photos = "photos", Documents = "documents", Vault = "vault";

    /// <summary>The bucket for the uploads that check the free space. This bucket always uses the full encoding.</summary>
    public const string Probes = "probes";
}

namespace Walrus.S3.Tests.Simulation;

/// <summary>The settings of a simulated server, and the names of its buckets.</summary>
internal sealed record Layout(int Shards, int NodeMiB, int InlineKiB, string VaultEncoding)
{
    public const int Nodes = 4, EpochDays = 14;

    /// <summary>
    /// <c>Photos</c> starts as a compact bucket and <c>Documents</c> as a full one. <c>Vault</c> has versioning and Object Lock.
    /// </summary>
    public const string Photos = "photos", Documents = "documents", Vault = "vault";

    /// <summary>The bucket that receives test uploads to check the free space. It always uses the full encoding.</summary>
    public const string Probes = "probes";
}

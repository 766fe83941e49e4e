using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Contracts;

/// <summary>The result that a node would get in a storage challenge held now.</summary>
/// <param name="Blobs">The number of blobs that the challenge would sample.</param>
/// <param name="Shards">How many shards the node has to prove.</param>
/// <param name="Failing">The shards that the node could not prove, in ascending order.</param>
/// <param name="Lacking">The first thousand blobs for which those shards are missing data.</param>
[GenerateSerializer, Immutable, Alias("walrus.rehearsal-report")]
internal sealed record RehearsalReport(
    [property: Id(0)] int Blobs,
    [property: Id(1)] int Shards,
    [property: Id(2)] ShardIndex[] Failing,
    [property: Id(3)] BlobId[] Lacking)
{
    /// <summary>The time that the node needed.</summary>
    [Id(4)]
    public long? NeededMs { get; init; }

    /// <summary>The time that the ledger would allow, or null if the network has no challenges.</summary>
    [Id(5)]
    public long? AllowedMs { get; init; }
}

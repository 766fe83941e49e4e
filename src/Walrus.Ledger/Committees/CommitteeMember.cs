using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;

namespace Walrus.Ledger.Committees;

/// <summary>A member of a committee.</summary>
/// <param name="Node">The node's id.</param>
/// <param name="Key">The node's BLS signing key in the committee's epoch.</param>
/// <param name="Shards">The node's shards. Their order determines which shards the node gives up first.</param>
public sealed record CommitteeMember(ObjectId Node, BlsPublicKey Key, ImmutableArray<ShardIndex> Shards)
{
    /// <summary>The number of shards that the member holds.</summary>
    public int Weight => Shards.Length;
}

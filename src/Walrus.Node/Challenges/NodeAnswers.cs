using System.Collections.Immutable;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Challenges;

/// <summary>What a node answers to a challenge.</summary>
/// <param name="Shards">Answers of the shards that can answer, in the order in which they were asked for.</param>
/// <param name="Lacking">Slivers that the other shards lack, ordered by shard and blob: they are to be recovered.</param>
public sealed record NodeAnswers(ImmutableArray<ShardAnswers> Shards, ImmutableArray<SliverKey> Lacking)
{
    /// <summary>Shards that cannot answer, ascending.</summary>
    public IEnumerable<ShardIndex> ShardsLeftOut => Lacking.Select(static sliver => sliver.Shard).Distinct();
}

using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Queries;

/// <summary>The effect of adding stake to a node, assuming that all other stakes stay the same.</summary>
/// <param name="Activation">The epoch in which the stake would become active.</param>
/// <param name="ShardsWithout">The number of shards that the node would get without the stake.</param>
/// <param name="ShardsWith">The number of shards that the node would get with the stake.</param>
internal sealed record StakeForecast(Epoch Activation, int ShardsWithout, int ShardsWith);

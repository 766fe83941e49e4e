using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Queries;

/// <summary>The effect of more stake with a node, if all other stake stayed the same.</summary>
/// <param name="Activation">The epoch from which on it would count.</param>
/// <param name="ShardsWithout">Shards that the selection would give the node now.</param>
/// <param name="ShardsWith">Shards that it would give the node with the stake.</param>
public sealed record StakeForecast(Epoch Activation, int ShardsWithout, int ShardsWith);

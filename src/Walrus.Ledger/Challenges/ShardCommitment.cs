using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Challenges;

/// <summary>A node's commitment to its answers for one shard.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Hash">The hash over the answers that this shard sends to all shards.</param>
[BcsRecord]
internal readonly partial record struct ShardCommitment(ShardIndex Shard, Bytes32 Hash) : IBcs<ShardCommitment>;

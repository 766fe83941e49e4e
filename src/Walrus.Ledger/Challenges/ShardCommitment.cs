using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Challenges;

/// <summary>A node's commitment to its answers for one shard.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Hash">The hash of the answers that this shard gives to every shard.</param>
[BcsRecord]
public readonly partial record struct ShardCommitment(ShardIndex Shard, Bytes32 Hash) : IBcs<ShardCommitment>;

using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>A node's share of an epoch's bucket.</summary>
/// <param name="Node">The node.</param>
/// <param name="Amount">The amount in FROST.</param>
[BcsRecord]
public readonly partial record struct NodeReward(ObjectId Node, ulong Amount) : IBcs<NodeReward>;

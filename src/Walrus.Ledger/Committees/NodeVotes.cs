using Walrus.Core.Bcs;

namespace Walrus.Ledger.Committees;

/// <summary>A node's standing votes.</summary>
/// <param name="StoragePrice">FROST per unit and epoch.</param>
/// <param name="WritePrice">FROST per unit written.</param>
/// <param name="ReadPrice">FROST per unit read.</param>
/// <param name="NodeCapacity">Encoded bytes the node is willing to store in all.</param>
[BcsRecord]
public sealed partial record NodeVotes(ulong StoragePrice, ulong WritePrice, ulong ReadPrice, ulong NodeCapacity) : IBcs<NodeVotes>;

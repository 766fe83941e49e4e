using Walrus.Core.Bcs;

namespace Walrus.Ledger.Committees;

/// <summary>A node's current votes on prices and capacity.</summary>
/// <param name="StoragePrice">The storage price in FROST per unit and epoch.</param>
/// <param name="WritePrice">The write price in FROST per unit.</param>
/// <param name="ReadPrice">The read price in FROST per unit.</param>
/// <param name="NodeCapacity">The total number of encoded bytes that the node is willing to store.</param>
[BcsRecord]
public sealed partial record NodeVotes(ulong StoragePrice, ulong WritePrice, ulong ReadPrice, ulong NodeCapacity) : IBcs<NodeVotes>;

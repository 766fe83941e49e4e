using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Events;

/// <summary>A storage node was registered as a candidate.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="Account">The account that acts for the node.</param>
/// <param name="Name">The name of the node.</param>
/// <param name="CommissionBp">The node's share of rewards, in basis points.</param>
[Event(78)]
internal sealed partial record NodeRegistered(Epoch Epoch, ObjectId Node, Address Account, string Name, ushort CommissionBp) : EventBody;

/// <summary>The details of a node changed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="Name">The name of the node.</param>
/// <param name="Url">The node's address.</param>
[Event(79)]
internal sealed partial record NodeProfileChanged(Epoch Epoch, ObjectId Node, string Name, string Url) : EventBody;

/// <summary>A node set its votes.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="Votes">The votes.</param>
[Event(80)]
internal sealed partial record NodeVotesSet(Epoch Epoch, ObjectId Node, NodeVotes Votes) : EventBody;

/// <summary>A node announced its next key.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="BlsKey">The key.</param>
[Event(81)]
internal sealed partial record NextBlsKeySet(Epoch Epoch, ObjectId Node, BlsPublicKey BlsKey) : EventBody;

/// <summary>A node's commission receiver was changed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="Receiver">The new receiver.</param>
[Event(83)]
internal sealed partial record CommissionReceiverSet(Epoch Epoch, ObjectId Node, Authority Receiver) : EventBody;

/// <summary>A node's governance authority was changed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="Authority">The new authority.</param>
[Event(84)]
internal sealed partial record GovernanceAuthoritySet(Epoch Epoch, ObjectId Node, Authority Authority) : EventBody;

/// <summary>A node retired and no longer accepts stake.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
[Event(87)]
internal sealed partial record NodeRetired(Epoch Epoch, ObjectId Node) : EventBody;

/// <summary>A node asked to join the active set, or was removed from it.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="Stake">The node's stake in FROST, or 0 if the node is not a candidate.</param>
[Event(93)]
internal sealed partial record ActiveSetUpdated(Epoch Epoch, ObjectId Node, ulong Stake) : EventBody;

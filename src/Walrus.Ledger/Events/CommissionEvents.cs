using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>An operator announced a commission rate.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="From">The first epoch in which the rate applies.</param>
/// <param name="BasisPoints">The node's share of rewards, in basis points.</param>
[Event(82)]
internal sealed partial record CommissionRateSet(Epoch Epoch, ObjectId Node, Epoch From, ushort BasisPoints) : EventBody;

/// <summary>Commission was paid out.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="Recipient">The account that received the commission.</param>
/// <param name="Amount">The amount in FROST.</param>
[Event(85)]
internal sealed partial record CommissionCollected(Epoch Epoch, ObjectId Node, Address Recipient, ulong Amount) : EventBody;

/// <summary>WAL was added to a node's commission.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="Sender">The account that paid.</param>
/// <param name="Amount">The amount in FROST.</param>
[Event(86)]
internal sealed partial record CommissionAdded(Epoch Epoch, ObjectId Node, Address Sender, ulong Amount) : EventBody;

/// <summary>A member voted to burn a node's commission.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Candidate">The node whose commission is to be burned.</param>
/// <param name="Voter">The member that voted.</param>
/// <param name="Weight">The total weight of the votes so far, in shards.</param>
[Event(94)]
internal sealed partial record SlashingVoted(Epoch Epoch, ObjectId Candidate, ObjectId Voter, ushort Weight) : EventBody;

/// <summary>The commission of a node was burned by vote.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Candidate">The node whose commission was burned.</param>
/// <param name="Burned">The amount in FROST.</param>
[Event(95)]
internal sealed partial record CommissionSlashed(Epoch Epoch, ObjectId Candidate, ulong Burned) : EventBody;

/// <summary>The slashing votes of a past epoch were removed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Candidate">The node that the votes were against.</param>
[Event(96)]
internal sealed partial record SlashingCleanedUp(Epoch Epoch, ObjectId Candidate) : EventBody;

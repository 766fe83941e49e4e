using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>WAL was staked.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="Node">The node.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="Amount">FROST.</param>
/// <param name="Activation">First epoch in which it counts.</param>
[Event(88)]
public sealed partial record WalStaked(Epoch Epoch, ObjectId Node, ObjectId ObjectId, ulong Amount, Epoch Activation) : EventBody;

/// <summary>A stake is to leave.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="Node">The node.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="Principal">FROST.</param>
/// <param name="Leaves">First epoch in which it does not count.</param>
[Event(89)]
public sealed partial record WithdrawalRequested(Epoch Epoch, ObjectId Node, ObjectId ObjectId, ulong Principal, Epoch Leaves) : EventBody;

/// <summary>A stake was paid out.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="Node">The node.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="Principal">FROST that were staked.</param>
/// <param name="Payout">FROST that were paid, rewards included.</param>
[Event(90)]
public sealed partial record StakeWithdrawn(Epoch Epoch, ObjectId Node, ObjectId ObjectId, ulong Principal, ulong Payout) : EventBody;

/// <summary>A part was cut off a stake.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="NewObjectId">The part.</param>
/// <param name="Amount">FROST of the part.</param>
[Event(91)]
public sealed partial record StakeSplit(Epoch Epoch, ObjectId ObjectId, ObjectId NewObjectId, ulong Amount) : EventBody;

/// <summary>Two stakes were joined.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="ConsumedObjectId">The other, which no longer exists.</param>
[Event(92)]
public sealed partial record StakeJoined(Epoch Epoch, ObjectId ObjectId, ObjectId ConsumedObjectId) : EventBody;

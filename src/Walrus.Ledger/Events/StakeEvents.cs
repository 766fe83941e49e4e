using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>WAL was staked.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="Amount">The amount in FROST.</param>
/// <param name="Activation">The first epoch in which the stake is active.</param>
[Event(88)]
internal sealed partial record WalStaked(Epoch Epoch, ObjectId Node, ObjectId ObjectId, ulong Amount, Epoch Activation) : EventBody;

/// <summary>The withdrawal of a stake was requested.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="Principal">The amount in FROST.</param>
/// <param name="Leaves">The first epoch in which the stake is no longer active.</param>
[Event(89)]
internal sealed partial record WithdrawalRequested(Epoch Epoch, ObjectId Node, ObjectId ObjectId, ulong Principal, Epoch Leaves)
    : EventBody;

/// <summary>A stake was paid out.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Node">The node.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="Principal">The FROST that was staked.</param>
/// <param name="Payout">The FROST that was paid out, including rewards.</param>
[Event(90)]
internal sealed partial record StakeWithdrawn(Epoch Epoch, ObjectId Node, ObjectId ObjectId, ulong Principal, ulong Payout) : EventBody;

/// <summary>A stake was split in two.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="NewObjectId">The new stake.</param>
/// <param name="Amount">The amount of the new stake in FROST.</param>
[Event(91)]
internal sealed partial record StakeSplit(Epoch Epoch, ObjectId ObjectId, ObjectId NewObjectId, ulong Amount) : EventBody;

/// <summary>Two stakes were joined.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ObjectId">The stake.</param>
/// <param name="ConsumedObjectId">The stake that was consumed.</param>
[Event(92)]
internal sealed partial record StakeJoined(Epoch Epoch, ObjectId ObjectId, ObjectId ConsumedObjectId) : EventBody;

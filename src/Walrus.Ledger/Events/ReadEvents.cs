using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>A reader paid into a channel.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ChannelId">The channel.</param>
/// <param name="Reader">The account that paid.</param>
/// <param name="Gateway">The gateway that settles the channel.</param>
/// <param name="Amount">The amount in FROST.</param>
[Event(120)]
internal sealed partial record ReadsDeposited(Epoch Epoch, ObjectId ChannelId, Address Reader, Address Gateway, ulong Amount) : EventBody;

/// <summary>A voucher was settled.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ChannelId">The channel.</param>
/// <param name="CumulativeBytes">The unencoded bytes settled since the channel was opened.</param>
/// <param name="Cost">The FROST taken from the channel.</param>
[Event(121)]
internal sealed partial record VoucherSettled(Epoch Epoch, ObjectId ChannelId, ulong CumulativeBytes, ulong Cost) : EventBody;

/// <summary>A batch of vouchers was paid out.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Gateway">The gateway that settled the vouchers.</param>
/// <param name="Total">The total FROST taken from the channels.</param>
/// <param name="Nodes">The amount paid to each node.</param>
/// <param name="Remainder">The remaining FROST, which was added to the epoch's bucket.</param>
[Event(122)]
internal sealed partial record ReadsPaid(
    Epoch Epoch, Address Gateway, ulong Total, ImmutableArray<NodeReward> Nodes, ulong Remainder) : EventBody;

/// <summary>A reader started closing a channel.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ChannelId">The channel.</param>
/// <param name="WithdrawableFrom">The first epoch in which the reader can withdraw the balance.</param>
[Event(123)]
internal sealed partial record ReadChannelClosing(Epoch Epoch, ObjectId ChannelId, Epoch WithdrawableFrom) : EventBody;

/// <summary>A reader withdrew the balance of a channel.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ChannelId">The channel.</param>
/// <param name="Amount">The amount in FROST.</param>
[Event(124)]
internal sealed partial record ReadChannelClosed(Epoch Epoch, ObjectId ChannelId, ulong Amount) : EventBody;

using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>The next committee and capacity were chosen.</summary>
/// <param name="NextEpoch">The epoch to which the committee and capacity apply.</param>
[Event(9)]
internal sealed partial record EpochParametersSelected(Epoch NextEpoch) : EventBody;

/// <summary>An epoch began.</summary>
/// <param name="Epoch">The new epoch.</param>
[Event(10)]
internal sealed partial record EpochChangeStart(Epoch Epoch) : EventBody;

/// <summary>Prices were recomputed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="StoragePrice">The storage price in FROST per unit and epoch.</param>
/// <param name="WritePrice">The write price in FROST per unit.</param>
[Event(11)]
internal sealed partial record PricesUpdated(Epoch Epoch, ulong StoragePrice, ulong WritePrice) : EventBody;

/// <summary>A node attested that it holds its shards.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Shards">The shards.</param>
[Event(12)]
internal sealed partial record ShardsReceived(Epoch Epoch, ImmutableArray<ShardIndex> Shards) : EventBody;

/// <summary>A quorum has synced its shards. The epoch's duration is measured from this event.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
[Event(13)]
internal sealed partial record EpochChangeDone(Epoch Epoch) : EventBody;

/// <summary>The price of reading was recomputed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ReadPrice">The read price in FROST per unit.</param>
[Event(64)]
internal sealed partial record ReadPriceUpdated(Epoch Epoch, ulong ReadPrice) : EventBody;

/// <summary>An epoch's collected payments were distributed: a part was burned, and the rest was paid as rewards.</summary>
/// <param name="Epoch">The epoch that ended.</param>
/// <param name="Bucket">The FROST collected for the epoch.</param>
/// <param name="Burned">The FROST burned, including the rewards forfeited for unproven shards (<see cref="ChallengeSettled"/>).</param>
/// <param name="Rewards">The reward of each member, in certificate order.</param>
/// <param name="Carried">The FROST carried over to the new epoch.</param>
[Event(65)]
public sealed partial record EpochRewardsPaid(
    Epoch Epoch, ulong Bucket, ulong Burned, ImmutableArray<NodeReward> Rewards, ulong Carried) : EventBody;

/// <summary>An epoch's shard sync is overdue. This event is an alarm for operators.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="SyncedWeight">The total weight of the members that have attested so far.</param>
/// <param name="Forced">Whether the sync was forced to end. If so, readers use a shard's former owner until its new owner attests.</param>
[Event(97)]
internal sealed partial record EpochSyncOverdue(Epoch Epoch, ushort SyncedWeight, bool Forced) : EventBody;

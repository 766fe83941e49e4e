using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>Space was bought.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ObjectId">The reservation.</param>
/// <param name="StartEpoch">The first epoch.</param>
/// <param name="EndEpoch">The end epoch.</param>
/// <param name="Size">The size in encoded bytes.</param>
/// <param name="Cost">The amount paid, in FROST.</param>
[Event(69)]
internal sealed partial record StorageReserved(
    Epoch Epoch, ObjectId ObjectId, Epoch StartEpoch, Epoch EndEpoch, ulong Size, ulong Cost) : EventBody;

/// <summary>A reservation was split in two.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ObjectId">The reservation.</param>
/// <param name="NewObjectId">The new reservation.</param>
[Event(70)]
internal sealed partial record StorageSplit(Epoch Epoch, ObjectId ObjectId, ObjectId NewObjectId) : EventBody;

/// <summary>Two reservations were joined.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ObjectId">The reservation that remains.</param>
/// <param name="ConsumedObjectId">The reservation that was consumed.</param>
[Event(71)]
internal sealed partial record StorageFused(Epoch Epoch, ObjectId ObjectId, ObjectId ConsumedObjectId) : EventBody;

/// <summary>A reservation was destroyed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ObjectId">The reservation.</param>
[Event(72)]
internal sealed partial record StorageDestroyed(Epoch Epoch, ObjectId ObjectId) : EventBody;

/// <summary>Space was bought to extend a blob.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ObjectId">The blob object.</param>
/// <param name="StartEpoch">The first epoch that was added.</param>
/// <param name="EndEpoch">The blob's new end epoch.</param>
/// <param name="Size">The size in encoded bytes.</param>
/// <param name="Cost">The amount paid, in FROST.</param>
[Event(77)]
internal sealed partial record StorageExtended(
    Epoch Epoch, ObjectId ObjectId, Epoch StartEpoch, Epoch EndEpoch, ulong Size, ulong Cost) : EventBody;

using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>The capacity of a pool changed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="StoragePoolId">The pool.</param>
/// <param name="CapacityBytes">The new capacity in encoded bytes.</param>
[Event(100)]
internal sealed partial record StoragePoolResized(Epoch Epoch, ObjectId StoragePoolId, ulong CapacityBytes) : EventBody;

/// <summary>An empty pool was destroyed, and its reservation was returned to the owner.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="StoragePoolId">The pool.</param>
/// <param name="ReservationId">The reservation that the pool contained.</param>
[Event(101)]
internal sealed partial record StoragePoolDestroyed(Epoch Epoch, ObjectId StoragePoolId, ObjectId ReservationId) : EventBody;

/// <summary>A blob was removed from an expired pool.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="ObjectId">The pooled blob.</param>
/// <param name="StoragePoolId">The pool.</param>
[Event(102)]
internal sealed partial record PooledBlobBurned(Epoch Epoch, BlobId BlobId, ObjectId ObjectId, ObjectId StoragePoolId) : EventBody;

/// <summary>A pool became a bucket.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BucketId">The bucket.</param>
/// <param name="StoragePoolId">The pool.</param>
/// <param name="CapabilityId">The capability that controls the bucket.</param>
[Event(103)]
internal sealed partial record BlobBucketCreated(Epoch Epoch, ObjectId BucketId, ObjectId StoragePoolId, ObjectId CapabilityId) : EventBody;

using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>A storage pool was created.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="StoragePoolId">The pool.</param>
/// <param name="ReservedEncodedCapacityBytes">The capacity in encoded bytes.</param>
/// <param name="StartEpoch">The first epoch.</param>
/// <param name="EndEpoch">The end epoch.</param>
[Event(4)]
internal sealed partial record StoragePoolCreated(
    Epoch Epoch, ObjectId StoragePoolId, ulong ReservedEncodedCapacityBytes, Epoch StartEpoch, Epoch EndEpoch) : EventBody;

/// <summary>A storage pool was extended, which extends every blob in it.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="StoragePoolId">The pool.</param>
/// <param name="NewEndEpoch">The new end epoch.</param>
[Event(5)]
internal sealed partial record StoragePoolExtended(Epoch Epoch, ObjectId StoragePoolId, Epoch NewEndEpoch) : EventBody;

/// <summary>A blob was registered in a pool.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="UnencodedSize">The unencoded size in bytes.</param>
/// <param name="EncodingType">The encoding type.</param>
/// <param name="Deletable">Whether the blob may be deleted before the pool expires.</param>
/// <param name="ObjectId">The pooled blob.</param>
/// <param name="StoragePoolId">The pool.</param>
[Event(6)]
internal sealed partial record PooledBlobRegistered(
    Epoch Epoch, BlobId BlobId, ulong UnencodedSize, byte EncodingType, bool Deletable, ObjectId ObjectId, ObjectId StoragePoolId)
    : EventBody;

/// <summary>A blob in a pool was certified.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="Deletable">Whether the blob may be deleted before the pool expires.</param>
/// <param name="ObjectId">The pooled blob.</param>
/// <param name="StoragePoolId">The pool.</param>
[Event(7)]
internal sealed partial record PooledBlobCertified(
    Epoch Epoch, BlobId BlobId, bool Deletable, ObjectId ObjectId, ObjectId StoragePoolId) : EventBody;

/// <summary>A blob was deleted from a pool.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="ObjectId">The pooled blob.</param>
/// <param name="WasCertified">Whether the blob object was certified.</param>
/// <param name="StoragePoolId">The pool.</param>
[Event(8)]
internal sealed partial record PooledBlobDeleted(
    Epoch Epoch, BlobId BlobId, ObjectId ObjectId, bool WasCertified, ObjectId StoragePoolId) : EventBody;

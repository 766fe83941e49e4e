using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>A blob was registered.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="Size">The unencoded size in bytes.</param>
/// <param name="EncodingType">The encoding type.</param>
/// <param name="EndEpoch">The end epoch.</param>
/// <param name="Deletable">Whether the owner may delete it.</param>
/// <param name="ObjectId">The blob object.</param>
[Event(0)]
internal sealed partial record BlobRegistered(
    Epoch Epoch, BlobId BlobId, ulong Size, byte EncodingType, Epoch EndEpoch, bool Deletable, ObjectId ObjectId) : EventBody;

/// <summary>A blob was certified, or a certified blob was extended.</summary>
/// <param name="Epoch">The epoch of first certification, whose committee attested the data.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="EndEpoch">The end epoch.</param>
/// <param name="Deletable">Whether the owner may delete it.</param>
/// <param name="ObjectId">The blob object.</param>
/// <param name="IsExtension">Whether the event reports an extension.</param>
[Event(1)]
internal sealed partial record BlobCertified(
    Epoch Epoch, BlobId BlobId, Epoch EndEpoch, bool Deletable, ObjectId ObjectId, bool IsExtension) : EventBody;

/// <summary>A blob object was deleted.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="EndEpoch">The epoch in which the object would have expired.</param>
/// <param name="ObjectId">The blob object.</param>
/// <param name="WasCertified">Whether the blob object was certified.</param>
[Event(2)]
internal sealed partial record BlobDeleted(Epoch Epoch, BlobId BlobId, Epoch EndEpoch, ObjectId ObjectId, bool WasCertified) : EventBody;

/// <summary>A blob id was certified as invalid.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
[Event(3)]
internal sealed partial record InvalidBlobID(Epoch Epoch, BlobId BlobId) : EventBody;

/// <summary>A blob object was destroyed by its owner. Nodes keep the data until the object's end epoch.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="ObjectId">The blob object.</param>
[Event(73)]
internal sealed partial record BlobBurned(Epoch Epoch, BlobId BlobId, ObjectId ObjectId) : EventBody;

/// <summary>The attributes of a blob were changed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="ObjectId">The blob object.</param>
[Event(74)]
internal sealed partial record BlobAttributesChanged(Epoch Epoch, BlobId BlobId, ObjectId ObjectId) : EventBody;

/// <summary>A blob was turned into a shared blob.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="ObjectId">The blob object.</param>
/// <param name="SharedObjectId">The shared object that wraps it.</param>
[Event(75)]
internal sealed partial record BlobShared(Epoch Epoch, BlobId BlobId, ObjectId ObjectId, ObjectId SharedObjectId) : EventBody;

/// <summary>Funds were added to a shared blob.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="SharedObjectId">The shared blob.</param>
/// <param name="Sender">The account that paid.</param>
/// <param name="Amount">The amount in FROST.</param>
[Event(76)]
internal sealed partial record SharedBlobFunded(Epoch Epoch, ObjectId SharedObjectId, Address Sender, ulong Amount) : EventBody;

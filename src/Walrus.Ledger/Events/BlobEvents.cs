using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>A blob was registered.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="Size">Unencoded bytes.</param>
/// <param name="EncodingType">How it is encoded.</param>
/// <param name="EndEpoch">When it ends.</param>
/// <param name="Deletable">Whether the owner may delete it.</param>
/// <param name="ObjectId">The blob object.</param>
[Event(0)]
public sealed partial record BlobRegistered(
    Epoch Epoch, BlobId BlobId, ulong Size, byte EncodingType, Epoch EndEpoch, bool Deletable, ObjectId ObjectId) : EventBody;

/// <summary>A blob was certified, or a certified one extended.</summary>
/// <param name="Epoch">The epoch of first certification, whose committee attested the data.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="EndEpoch">When it ends.</param>
/// <param name="Deletable">Whether the owner may delete it.</param>
/// <param name="ObjectId">The blob object.</param>
/// <param name="IsExtension">Whether it was extended.</param>
[Event(1)]
public sealed partial record BlobCertified(
    Epoch Epoch, BlobId BlobId, Epoch EndEpoch, bool Deletable, ObjectId ObjectId, bool IsExtension) : EventBody;

/// <summary>A blob object was deleted.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="EndEpoch">When it would have ended.</param>
/// <param name="ObjectId">The blob object.</param>
/// <param name="WasCertified">Whether it was certified.</param>
[Event(2)]
public sealed partial record BlobDeleted(Epoch Epoch, BlobId BlobId, Epoch EndEpoch, ObjectId ObjectId, bool WasCertified) : EventBody;

/// <summary>A blob id was certified as invalid.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="BlobId">Id of the blob.</param>
[Event(3)]
public sealed partial record InvalidBlobID(Epoch Epoch, BlobId BlobId) : EventBody;

/// <summary>A blob object was destroyed by its owner; nodes keep the data until it would have ended.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="ObjectId">The blob object.</param>
[Event(73)]
public sealed partial record BlobBurned(Epoch Epoch, BlobId BlobId, ObjectId ObjectId) : EventBody;

/// <summary>Attributes of a blob were changed.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="ObjectId">The blob object.</param>
[Event(74)]
public sealed partial record BlobAttributesChanged(Epoch Epoch, BlobId BlobId, ObjectId ObjectId) : EventBody;

/// <summary>A blob was made public.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="ObjectId">The blob object.</param>
/// <param name="SharedObjectId">The shared object that wraps it.</param>
[Event(75)]
public sealed partial record BlobShared(Epoch Epoch, BlobId BlobId, ObjectId ObjectId, ObjectId SharedObjectId) : EventBody;

/// <summary>Funds were added to a shared blob.</summary>
/// <param name="Epoch">The epoch it happened in.</param>
/// <param name="SharedObjectId">The shared blob.</param>
/// <param name="Sender">Who paid.</param>
/// <param name="Amount">FROST.</param>
[Event(76)]
public sealed partial record SharedBlobFunded(Epoch Epoch, ObjectId SharedObjectId, Address Sender, ulong Amount) : EventBody;

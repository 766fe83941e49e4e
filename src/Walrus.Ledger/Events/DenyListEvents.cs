using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>A node announced a deny list.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Root">The root hash of the list.</param>
/// <param name="SequenceNumber">The sequence number of the list.</param>
/// <param name="NodeId">The node.</param>
[Event(15)]
internal sealed partial record RegisterDenyListUpdate(Epoch Epoch, Bytes32 Root, ulong SequenceNumber, ObjectId NodeId) : EventBody;

/// <summary>A node's deny list was certified.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Root">The root hash of the list.</param>
/// <param name="SequenceNumber">The sequence number of the list.</param>
/// <param name="NodeId">The node.</param>
[Event(16)]
internal sealed partial record DenyListUpdate(Epoch Epoch, Bytes32 Root, ulong SequenceNumber, ObjectId NodeId) : EventBody;

/// <summary>A denied blob was deleted network-wide.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="BlobId">The id of the blob.</param>
[Event(17)]
internal sealed partial record DenyListBlobDeleted(Epoch Epoch, BlobId BlobId) : EventBody;

using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.EventBlobs;
using Walrus.Ledger.Pools;

namespace Walrus.Ledger;

/// <content>Queries of storage pools, deny lists and event blobs, as of the latest block.</content>
internal sealed partial class LedgerMachine
{
    /// <summary>The progress of storing the event stream on the network.</summary>
    public EventBlobState EventBlobs => _state.Markets.EventBlobs.Value;

    /// <summary>Returns the storage pool for the id of a pool or bucket, or null if there is none.</summary>
    public StoragePool? FindStoragePool(ObjectId id) => _state.Objects.Find(id) switch
    {
        StoragePool pool => pool,
        BlobBucket bucket => _state.Objects.Find(bucket.Pool) as StoragePool,
        _ => null,
    };

    /// <summary>Returns a node's latest deny list and event blob attestation.</summary>
    public CapabilityState CapabilityOf(ObjectId node) => _state.Markets.Capabilities.Find(node) ?? CapabilityState.Initial;
}

using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Storing;

/// <summary>Creates receipts for blobs that the account stored itself, in the format that gateways return (HTTP API 5.1).</summary>
internal static class RelayReceipt
{
    /// <summary>Creates the receipt for a new blob object.</summary>
    /// <param name="shared">The shared object that wraps the blob object, if there is one.</param>
    /// <param name="cost">The amount that the account paid, in FROST.</param>
    /// <param name="epochs">The number of epochs that were bought, or null if the object was already registered.</param>
    public static StoreReceipt OfBlob(LedgerBlob blob, ObjectId? shared, ulong cost, uint? epochs) => new(
        blob.BlobId, blob.Id, shared, blob.Storage.End, cost,
        ToJson(new(NewlyCreated: new(BlobBody.Of(blob), OperationOf(blob.Storage.Size, epochs), cost, shared))));

    /// <summary>Creates the receipt for an upload that was skipped because an existing permanent copy lasts long enough.</summary>
    public static StoreReceipt OfCopy(BlobId blob, BlobStatus.Permanent copy) => new(
        blob, null, null, copy.EndEpoch, 0,
        ToJson(new(AlreadyCertified: new(blob, null, new(copy.StatusEvent.TxDigest, copy.StatusEvent.EventSeq), copy.EndEpoch.Value))));

    private static ResourceOperationBody OperationOf(ulong size, uint? epochs) =>
        epochs is { } ahead ? new(RegisterFromScratch: new(size, ahead)) : new(ReuseRegistration: new(size));

    private static JsonElement ToJson(BlobStoreResultBody result) =>
        JsonElement.Parse(WalrusJson.ToUtf8(json => ApiJson.Write(json, result)));
}

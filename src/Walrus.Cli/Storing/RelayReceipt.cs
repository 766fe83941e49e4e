using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Storing;

/// <summary>Receipts for blobs that the account stored itself, in the form that gateways give them (HTTP API 5.1).</summary>
internal static class RelayReceipt
{
    /// <summary>The receipt for a new blob object.</summary>
    /// <param name="blob">The object.</param>
    /// <param name="shared">The public object that holds it, if there is one.</param>
    /// <param name="cost">FROST that the account paid.</param>
    /// <param name="epochs">Lifetime that was bought; null if the object was registered before.</param>
    public static StoreReceipt OfBlob(LedgerBlob blob, ObjectId? shared, ulong cost, uint? epochs) => new(
        blob.BlobId, blob.Id, shared, blob.Storage.End, cost,
        ToJson(new(NewlyCreated: new(BlobBody.Of(blob), OperationOf(blob.Storage.Size, epochs), cost, shared))));

    /// <summary>The receipt where a permanent copy lasts as long, and nothing was done.</summary>
    public static StoreReceipt OfCopy(BlobId blob, BlobStatus.Permanent copy) => new(
        blob, null, null, copy.EndEpoch, 0,
        ToJson(new(AlreadyCertified: new(blob, null, new(copy.StatusEvent.TxDigest, copy.StatusEvent.EventSeq), copy.EndEpoch.Value))));

    private static ResourceOperationBody OperationOf(ulong size, uint? epochs) =>
        epochs is { } ahead ? new(RegisterFromScratch: new(size, ahead)) : new(ReuseRegistration: new(size));

    private static JsonElement ToJson(BlobStoreResultBody result) =>
        JsonElement.Parse(WalrusJson.ToUtf8(json => ApiJson.Write(json, result)));
}

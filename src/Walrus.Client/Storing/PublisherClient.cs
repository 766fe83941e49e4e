using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Storing;

/// <summary>Stores blobs through a gateway (HTTP API 5.1), which pays for them.</summary>
/// <param name="http">Reaches the gateway; its base address is the gateway's. It must not limit the time of an upload. Not disposed.</param>
public sealed class PublisherClient(HttpClient http)
{
    /// <summary>Lets a gateway store that asks for a token; each is good for one store. It is sent with nothing else.</summary>
    public string? Token { get; init; }

    /// <summary>Stores a blob for at least a week, or as long as the network allows. The gateway keeps the blob object.</summary>
    /// <exception cref="LedgerApiException">The gateway does not say how long its epochs are. Nothing was stored.</exception>
    /// <inheritdoc cref="StoreAsync(IBlobSource, StoreOrder, IProgress{long}?, CancellationToken)"/>
    public async Task<StoreReceipt> StoreAsync(IBlobSource blob, CancellationToken cancellation = default)
    {
        NetworkDetails network = await new LedgerClient(http).GetDetailsAsync(cancellation).ConfigureAwait(false);
        return await StoreAsync(blob, StoreOrder.Usual(network), progress: null, cancellation).ConfigureAwait(false);
    }

    /// <summary>Stores a blob.</summary>
    /// <exception cref="StoreRefusedException">The gateway refuses, or fails.</exception>
    /// <exception cref="StoreInterruptedException">The connection broke on the way: the blob may be stored or not.</exception>
    /// <exception cref="GatewayUnreachableException">The gateway cannot be reached. Nothing was stored.</exception>
    /// <exception cref="IOException">The blob cannot be read.</exception>
    public async Task<StoreReceipt> StoreAsync(IBlobSource blob, StoreOrder order, IProgress<long>? progress = null, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(blob);
        ArgumentNullException.ThrowIfNull(order);
        return await BlobRequest.SendAsync(http, HttpMethod.Put, PathOf(order), blob, progress, Read, cancellation, Token).ConfigureAwait(false);
    }

    private static Uri PathOf(StoreOrder order)
    {
        StringBuilder path = new(string.Create(CultureInfo.InvariantCulture, $"/v1/blobs?epochs={order.Epochs}"));
        if (order.Permanent)
            path.Append("&permanent=true");
        if (order.Force)
            path.Append("&force=true");
        if (order.Share)
            path.Append("&share=true");
        if (order.Owner is { } owner)
            path.Append(CultureInfo.InvariantCulture, $"&send_object_to={owner}");
        return new Uri(path.ToString(), UriKind.Relative);
    }

    /// <exception cref="StoreRefusedException">The answer is an error, which may come with status 200.</exception>
    private static StoreReceipt ToReceipt(HttpStatusCode code, JsonElement json) => ApiJson.Read<BlobStoreResultBody>(json) switch
    {
        { NewlyCreated: { BlobObject: var blob } created } => new(blob.BlobId, blob.Id, created.SharedBlobObject, new Epoch(blob.Storage.EndEpoch), created.Cost, json),
        { AlreadyCertified: { } existing } => new(existing.BlobId, null, null, new Epoch(existing.EndEpoch), 0, json),
        { MarkedInvalid: { } invalid } => throw new StoreRefusedException(code, "BLOB_INVALID", null, $"The network knows blob {invalid.BlobId} to be encoded wrongly."),
        _ => throw new StoreRefusedException(code, null, null, json.Member("error").Text("errorMsg")),
    };

    private static StoreReceipt Read(HttpStatusCode code, ReadOnlyMemory<byte> body)
    {
        if (ErrorEnvelope.TryParse(body, (int)code, out _))
            throw BlobRequest.Refusal(code, body);
        try
        {
            using JsonDocument json = JsonDocument.Parse(body);
            return ToReceipt(code, json.RootElement.Clone());
        }
        catch (Exception nonsense) when (nonsense is JsonException or FormatException or InvalidOperationException)
        {
            throw BlobRequest.Refusal(code, body);
        }
    }
}

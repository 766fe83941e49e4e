using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Storing;

/// <summary>Stores blobs through a gateway, which pays for them.</summary>
/// <param name="http">An HTTP client with the gateway as its base address. It must not time out uploads. The caller disposes it.</param>
internal sealed class PublisherClient(HttpClient http)
{
    /// <summary>
    /// The authentication token, if the gateway requires one. A token is valid for one upload, and is sent only with store requests.
    /// </summary>
    public string? Token { get; init; }

    /// <summary>Stores a blob for at least a week, or as long as the network allows. The gateway keeps the blob object.</summary>
    /// <exception cref="LedgerApiException">The epoch duration could not be read from the gateway. Nothing was stored.</exception>
    /// <inheritdoc cref="StoreAsync(IBlobSource, StoreOrder, IProgress{long}?, CancellationToken)"/>
    public async Task<StoreReceipt> StoreAsync(IBlobSource blob, CancellationToken cancellation = default)
    {
        NetworkDetails network = await new LedgerClient(http).GetDetailsAsync(cancellation).ConfigureAwait(false);
        return await StoreAsync(blob, StoreOrder.Usual(network), progress: null, cancellation).ConfigureAwait(false);
    }

    /// <summary>Stores a blob.</summary>
    /// <exception cref="StoreRefusedException">The gateway rejected the request or failed to store the blob.</exception>
    /// <exception cref="StoreInterruptedException">The connection broke midway, so the blob may or may not be stored.</exception>
    /// <exception cref="GatewayUnreachableException">The gateway cannot be reached. Nothing was stored.</exception>
    /// <exception cref="IOException">The blob cannot be read.</exception>
    public async Task<StoreReceipt> StoreAsync(
        IBlobSource blob, StoreOrder order, IProgress<long>? progress = null, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(blob);
        ArgumentNullException.ThrowIfNull(order);
        return await AttemptAsync(new PublisherUpload(blob, order) { Progress = progress }, cancellation).ConfigureAwait(false);
    }

    /// <summary>Makes one attempt at an upload. If it is resumable, only the bytes that the gateway lacks are sent.</summary>
    internal async Task<StoreReceipt> AttemptAsync(PublisherUpload upload, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = upload.IsResumable
            ? await ResumeAsync(upload, cancellationToken).ConfigureAwait(false)
            : CreateStoreRequest(upload, new BlobContent(upload.Blob, upload.Progress));
        upload.UncertainAttempts++;
        try
        {
            return await BlobRequest.SendAsync(http, request, static (answer, body) => Read(answer.StatusCode, body), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (StoreRefusedException ex) when ((int)ex.Code is >= 400 and < 500)
        {
            upload.UncertainAttempts--;
            throw;
        }
    }

    private HttpRequestMessage CreateStoreRequest(PublisherUpload upload, HttpContent content)
    {
        HttpRequestMessage request = new(HttpMethod.Put, PathOf(upload.Order)) { Content = content };
        // With Expect: 100-continue, the body is not sent if the gateway rejects the request.
        if (content is BlobContent)
            request.Headers.ExpectContinue = true;
        if (Token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", Token);
        if (upload.IdempotencyKey is not null)
            request.Headers.Add("Idempotency-Key", upload.IdempotencyKey);
        foreach ((string name, string value) in upload.Order.File.Pairs)
            content.Headers.TryAddWithoutValidation(name, value);
        return request;
    }

    /// <summary>Creates the request for the remaining bytes. Starts a new upload if the gateway does not know this one.</summary>
    private async Task<HttpRequestMessage> ResumeAsync(PublisherUpload upload, CancellationToken cancellationToken)
    {
        long? received = upload.Location is null ? null : await FindOffsetAsync(upload, cancellationToken).ConfigureAwait(false);
        if (received is null)
            upload.Location = await BeginAsync(upload, cancellationToken).ConfigureAwait(false);
        long offset = received ?? 0;
        BlobContent rest = new(upload.Blob, upload.Progress, offset) { Headers = { ContentType = new("application/partial-upload") } };
        return new HttpRequestMessage(HttpMethod.Patch, upload.Location)
        {
            Content = rest,
            Headers = { { "Upload-Offset", offset.ToString(CultureInfo.InvariantCulture) }, { "Upload-Complete", "?1" } },
        };
    }

    private async Task<Uri> BeginAsync(PublisherUpload upload, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = CreateStoreRequest(upload, new ByteArrayContent([]));
        request.Headers.Add("Upload-Complete", "?0");
        request.Headers.Add("Upload-Length", upload.Blob.Length.ToString(CultureInfo.InvariantCulture));
        Uri store = new(http.BaseAddress!, request.RequestUri!);
        return await BlobRequest.SendAsync(http, request, ReadLocation, cancellationToken).ConfigureAwait(false);

        Uri ReadLocation(HttpResponseMessage answer, ReadOnlyMemory<byte> body)
        {
            if (!answer.IsSuccessStatusCode)
                throw BlobRequest.Refusal(answer.StatusCode, body);
            return Uri.TryCreate(store, answer.Headers.Location, out Uri? location) && location.Authority == store.Authority
                ? location
                : throw new StoreRefusedException(
                    answer.StatusCode, null, null, "The gateway did not name a location of its own for a resumable upload.");
        }
    }

    /// <summary>Gets the number of bytes that the gateway has received, or null if it has lost the upload.</summary>
    private async Task<long?> FindOffsetAsync(PublisherUpload upload, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Head, upload.Location);
        try
        {
            using HttpResponseMessage answer = await http.SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (!answer.IsSuccessStatusCode || !answer.Headers.TryGetValues("Upload-Offset", out IEnumerable<string>? values))
                return null;
            bool isNumber = long.TryParse(values.First(), NumberStyles.None, CultureInfo.InvariantCulture, out long offset);
            return isNumber && offset <= upload.Blob.Length ? offset : null;
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            throw new GatewayUnreachableException(http.BaseAddress, ex);
        }
    }

    private static Uri PathOf(StoreOrder order)
    {
        StringBuilder path = new(string.Create(CultureInfo.InvariantCulture, $"/v1/blobs?epochs={order.Epochs}"));
        if (order.Permanent)
            path.Append("&permanent=true");
        if (order.Encoding != EncodingType.RS2)
            path.Append("&encoding_type=").Append(order.Encoding.ToName());
        if (order.Force)
            path.Append("&force=true");
        if (order.Share)
            path.Append("&share=true");
        if (order.Owner is { } owner)
            path.Append(CultureInfo.InvariantCulture, $"&send_object_to={owner}");
        return new Uri(path.ToString(), UriKind.Relative);
    }

    /// <exception cref="StoreRefusedException">The response is an error, which can have status 200.</exception>
    private static StoreReceipt ToReceipt(HttpStatusCode code, JsonElement json) => ApiJson.Read<BlobStoreResultBody>(json) switch
    {
        { NewlyCreated: { BlobObject: var blob } created } =>
            new(blob.BlobId, blob.Id, created.SharedBlobObject, new Epoch(blob.Storage.EndEpoch), created.Cost, json),
        { AlreadyCertified: { } existing } => new(existing.BlobId, null, null, new Epoch(existing.EndEpoch), 0, json),
        { MarkedInvalid: { } invalid } =>
            throw new StoreRefusedException(code, "BLOB_INVALID", null, $"Blob {invalid.BlobId} is marked as incorrectly encoded."),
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
        catch (Exception ex) when (ex is JsonException or FormatException or InvalidOperationException)
        {
            throw BlobRequest.Refusal(code, body);
        }
    }
}

/// <summary>The state of one upload to a gateway, across all its attempts.</summary>
internal sealed class PublisherUpload(IBlobSource blob, StoreOrder order)
{
    public IBlobSource Blob => blob;

    public StoreOrder Order => order;

    public string? IdempotencyKey { get; init; }

    public bool IsResumable { get; init; }

    public IProgress<long>? Progress { get; init; }

    /// <summary>The gateway's address for a resumable upload that has started.</summary>
    public Uri? Location { get; set; }

    /// <summary>The number of attempts that the gateway did not clearly reject, and so may have paid for.</summary>
    public int UncertainAttempts { get; set; }
}

using System.Net;
using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Payments;
using Walrus.Core;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;

namespace Walrus.Client.Storing;

/// <summary>Asks an upload relay to encode blobs and send them to the storage nodes. Their owner registers and certifies them.</summary>
/// <param name="http">An HTTP client with the relay as its base address. It must not time out uploads. The caller disposes it.</param>
internal sealed class RelayClient(HttpClient http)
{
    /// <summary>Whether the relay works without a tip.</summary>
    /// <exception cref="StoreRefusedException">The relay did not return its tip configuration.</exception>
    /// <exception cref="GatewayUnreachableException">The relay cannot be reached.</exception>
    public async Task<bool> IsFreeAsync(CancellationToken cancellation = default)
    {
        try
        {
            using HttpResponseMessage answer =
                await http.GetAsync(new Uri("/v1/tip-config", UriKind.Relative), cancellation).ConfigureAwait(false);
            byte[] body = await answer.Content.ReadAsByteArrayAsync(cancellation).ConfigureAwait(false);
            return answer.IsSuccessStatusCode
                ? Read(answer.StatusCode, body, static json => json.ValueKind == JsonValueKind.String)
                : throw BlobRequest.Refusal(answer.StatusCode, body);
        }
        catch (Exception ex) when (ConnectionFailure.IsBrokenOrTimedOut(ex, cancellation))
        {
            throw new GatewayUnreachableException(http.BaseAddress, ex);
        }
    }

    /// <summary>Uploads a registered blob, and returns the storage nodes' confirmation certificate.</summary>
    /// <param name="deletable">The blob object of a deletable blob, or null for a permanent blob.</param>
    /// <param name="progress">Receives the number of bytes sent.</param>
    /// <exception cref="StoreRefusedException">The relay rejected the upload, or failed.</exception>
    /// <exception cref="StoreInterruptedException">The connection broke midway.</exception>
    /// <exception cref="GatewayUnreachableException">The relay cannot be reached.</exception>
    /// <exception cref="IOException">The blob cannot be read.</exception>
    public async Task<ConfirmationCertificate> UploadAsync(
        IBlobSource blob, BlobId id, ObjectId? deletable, IProgress<long>? progress = null, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(blob);
        Uri path =
            new($"/v1/blob-upload-relay?blob_id={id}{(deletable is { } item ? $"&deletable_blob_object={item}" : "")}", UriKind.Relative);
        using HttpRequestMessage request =
            new(HttpMethod.Post, path) { Content = new BlobContent(blob, progress), Headers = { ExpectContinue = true } };
        return await BlobRequest.SendAsync(http, request, ReadAnswer, cancellation).ConfigureAwait(false);

        static ConfirmationCertificate ReadAnswer(HttpResponseMessage answer, ReadOnlyMemory<byte> body) =>
            answer.StatusCode == HttpStatusCode.OK
                ? Read(answer.StatusCode, body, ReadCertificate)
                : throw BlobRequest.Refusal(answer.StatusCode, body);
    }

    private static T Read<T>(HttpStatusCode code, ReadOnlyMemory<byte> body, Func<JsonElement, T> read)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(body);
            return read(json.RootElement);
        }
        catch (Exception ex) when (ex is JsonException or FormatException or InvalidOperationException or ProtocolException)
        {
            throw new StoreRefusedException(code, null, null, $"The relay's response is malformed: {ex.Message}");
        }
    }

    private static ConfirmationCertificate ReadCertificate(JsonElement answer)
    {
        CertificateBody certificate = ApiJson.Read<RelayedBlobBody>(answer).Certificate;
        return new ConfirmationCertificate([.. certificate.Signers], certificate.SerializedMessage.ToArray(), certificate.Signature);
    }
}

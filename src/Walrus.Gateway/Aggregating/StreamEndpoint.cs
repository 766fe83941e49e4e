using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Aggregating;

/// <summary><c>GET /v1alpha/blobs/{blob_id}/stream</c>: a blob whose first bytes do not wait for its last (HTTP API 4.7).</summary>
internal sealed class StreamEndpoint(Aggregator aggregator, BlobDelivery delivery, AttributeHeaders allowed)
{
    public async Task ReadAsync(HttpContext http, IDisposable pass)
    {
        BlobId blob = http.BlobId("blob_id");
        await aggregator.RequireCertifiedAsync(blob, http.RequestAborted);
        if (await ReadHeaders.TryEndAsync(http, blob.ToString(), takesRanges: false))
            return;
        try
        {
            VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, http.RequestAborted);
            await delivery.SendAsync(http, metadata, null, ConsistencyCheck.Skip, () => Announce(http, metadata), pass);
        }
        catch (BlobUnavailableException missing) when (!http.Response.HasStarted)
        {
            throw new RefusalException(ErrorStatus.Internal, "SLIVER_RETRIEVAL_FAILED", missing.Message);
        }
    }

    private void Announce(HttpContext http, VerifiedBlobMetadata metadata)
    {
        ReadHeaders.SetValidators(http.Response, metadata.BlobId.ToString(), takesRanges: false);
        ReadHeaders.SetContent(http, metadata.UnencodedLength, allowed, []);
        http.Response.Headers["x-walrus-streaming"] = "true";
    }
}

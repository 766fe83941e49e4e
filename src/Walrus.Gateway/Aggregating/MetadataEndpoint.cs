using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Aggregating;

/// <summary>
/// <c>GET /v1/blobs/{blob_id}/metadata</c>: returns the hashes that a client needs to verify a blob (HTTP API 4.3). The request is free of
/// charge, as it is on the storage nodes.
/// </summary>
internal sealed class MetadataEndpoint(Aggregator aggregator)
{
    public async Task ReadAsync(HttpContext http, IDisposable pass)
    {
        BlobId blob = http.BlobId("blob_id");
        string tag = $"{blob}-metadata";
        await aggregator.RequireCertifiedAsync(blob, http.RequestAborted);
        if (await ReadHeaders.TryEndAsync(http, tag, takesRanges: false))
            return;

        VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, http.RequestAborted);
        byte[] body = BcsFormat.ToBytes(metadata.WithId());
        ReadHeaders.SetValidators(http.Response, tag, takesRanges: false);
        http.Response.ContentType = WalrusJson.BcsMediaType;
        http.Response.Headers.XContentTypeOptions = "nosniff";
        http.Response.ContentLength = body.Length;
        pass.Dispose();
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }
}

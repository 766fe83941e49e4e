using Microsoft.AspNetCore.Http;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Http;
using Walrus.Ledger.Objects;

namespace Walrus.Gateway.Aggregating;

/// <summary>A blob by its id or by its object on the ledger: whole, or one range of it (HTTP API 4.2, 4.4).</summary>
internal sealed class BlobEndpoints(Aggregator aggregator, BlobDelivery delivery, AttributeHeaders allowed)
{
    /// <summary><c>GET /v1/blobs/{blob_id}</c>.</summary>
    public Task ReadAsync(HttpContext http, IDisposable pass)
    {
        BlobId blob = http.BlobId("blob_id");
        return SendAsync(http, blob, ReadCheck(http), [], pass);
    }

    /// <summary><c>GET /v1/blobs/by-object-id/{object_id}</c>.</summary>
    public async Task ReadObjectAsync(HttpContext http, IDisposable pass)
    {
        ObjectId id = http.ObjectId("object_id");
        ConsistencyCheck check = ReadCheck(http);
        BlobObject found = await aggregator.FindObjectAsync(id, http.RequestAborted) ?? throw Refusals.BlobNotFound($"the ledger has no blob object {id}");
        await SendAsync(http, found.BlobId, check, found.Attributes?.Pairs ?? [], pass);
    }

    private static ConsistencyCheck ReadCheck(HttpContext http) => ConsistencyQuery.Read(new QueryReader(http.Request.Query));

    private async Task SendAsync(HttpContext http, BlobId blob, ConsistencyCheck check, IEnumerable<KeyValuePair<string, string>> attributes, IDisposable pass)
    {
        string tag = blob.ToString();
        await aggregator.RequireCertifiedAsync(blob, http.RequestAborted);
        if (await ReadHeaders.TryEndAsync(http, tag, takesRanges: true))
            return;
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, http.RequestAborted);
        long size = metadata.UnencodedLength;
        if (!RangeHeader.TryRead(http.Request, tag, size, out ByteRange? part))
        {
            await RangeHeader.RefuseAsync(http, size);
            return;
        }

        await delivery.SendAsync(http, metadata, part, check, Announce, pass);

        void Announce()
        {
            ReadHeaders.SetValidators(http.Response, tag, takesRanges: true);
            RangeHeader.Announce(http.Response, part, size);
            ReadHeaders.SetContent(http, part?.Length ?? size, allowed, attributes);
        }
    }
}

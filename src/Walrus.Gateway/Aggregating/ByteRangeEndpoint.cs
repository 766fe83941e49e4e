using System.Globalization;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Aggregating;

/// <summary><c>GET /v1/blobs/{blob_id}/byte-range?start=S&amp;length=L</c>: a part of a blob as an answer of its own (HTTP API 4.3).</summary>
internal sealed class ByteRangeEndpoint(Aggregator aggregator, BlobDelivery delivery, AttributeHeaders allowed)
{
    public async Task ReadAsync(HttpContext http, IDisposable pass)
    {
        BlobId blob = http.BlobId("blob_id");
        QueryReader query = new(http.Request.Query);
        ulong start = Require(query, "start"), length = Require(query, "length");
        await aggregator.RequireCertifiedAsync(blob, http.RequestAborted);
        string tag = string.Create(CultureInfo.InvariantCulture, $"{blob}-{start}-{length}");
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, http.RequestAborted);
        ulong size = (ulong)metadata.UnencodedLength;
        if (length == 0 || start > size || length > size - start)
            throw new RefusalException(ErrorStatus.InvalidArgument, "INVALID_BYTE_RANGE", $"{length} bytes from {start} on are not a part of the blob, which has {size}");
        if (await ReadHeaders.TryEndAsync(http, tag, takesRanges: false))
            return;
        await delivery.SendAsync(http, metadata, new ByteRange((long)start, (long)length), ConsistencyCheck.Default, Announce, pass);

        void Announce()
        {
            ReadHeaders.SetValidators(http.Response, tag, takesRanges: false);
            ReadHeaders.SetContent(http, (long)length, allowed, []);
        }
    }

    private static ulong Require(QueryReader query, string name) => query.LongNumber(name) ?? throw RefusalException.Malformed($"query parameter '{name}' is missing");
}

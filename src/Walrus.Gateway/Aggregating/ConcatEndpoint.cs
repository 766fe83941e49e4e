using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;
using Walrus.Ledger.Objects;

namespace Walrus.Gateway.Aggregating;

/// <summary><c>GET</c> and <c>POST /v1alpha/blobs/concat</c>: several blobs, one after the other (HTTP API 4.5).</summary>
internal sealed class ConcatEndpoint(Aggregator aggregator, ReadPayments payments, AttributeHeaders allowed)
{
    /// <summary>The blobs that the query names.</summary>
    public Task ReadAsync(HttpContext http, IDisposable pass) => SendAsync(http, ConcatRequest.Parse(http.Request.Query), pass);

    /// <summary>The blobs that the body names.</summary>
    public async Task ReadPostedAsync(HttpContext http, IDisposable pass)
    {
        ConcatRequest request;
        using (JsonDocument body = await JsonBody.ReadAsync(http.Request, http.RequestAborted))
            request = ConcatRequest.Parse(body.RootElement);

        await SendAsync(http, request, pass);
    }

    private async Task SendAsync(HttpContext http, ConcatRequest request, IDisposable pass)
    {
        List<VerifiedBlobMetadata> blobs = [];
        IEnumerable<KeyValuePair<string, string>> attributes = [];
        foreach (string item in request.Items)
        {
            (BlobId blob, BlobObject? named) = await ResolveAsync(item, http.RequestAborted);
            if (blobs.Count == 0)
                attributes = named?.Attributes?.Pairs ?? [];
            // What is missing is found out before the answer begins: after that only a broken connection could tell.
            blobs.Add(await aggregator.FindAsync(blob, http.RequestAborted));
        }

        if (!HttpMethods.IsPost(http.Request.Method) && await ReadHeaders.TryEndAsync(http, request.Tag, takesRanges: false))
            return;
        bool isWanted = !HttpMethods.IsHead(http.Request.Method);
        using PaidRead paid = isWanted ? await payments.AdmitAsync(http.Request, blobs.Sum(static blob => blob.UnencodedLength), http.RequestAborted) : PaidRead.Free;
        for (int i = 0; i < (isWanted ? blobs.Count : 1); i++)
        {
            await using BlobRead read = paid.Count(await aggregator.OpenAsync(blobs[i], null, request.Check, http.RequestAborted));
            if (i == 0)
            {
                ReadHeaders.SetValidators(http.Response, request.Tag, takesRanges: false);
                ReadHeaders.SetContent(http, null, allowed, attributes);
                pass.Dispose();
            }

            if (isWanted)
                await read.CopyToAsync(http.Response.BodyWriter, http.RequestAborted);
        }
    }

    /// <summary>What an item names: an object id begins as no blob id does.</summary>
    private async ValueTask<(BlobId Blob, BlobObject? Object)> ResolveAsync(string item, CancellationToken cancellation)
    {
        if (BlobId.TryParse(item, out BlobId blob))
            return (blob, null);
        if (!ObjectId.TryParse(item, out ObjectId id))
            throw new RefusalException(ErrorStatus.InvalidArgument, "INVALID_ID_FORMAT", $"'{item}' is neither a blob id nor an object id");
        BlobObject found = await aggregator.FindObjectAsync(id, cancellation)
            ?? throw new RefusalException(ErrorStatus.NotFound, "OBJECT_ID_RESOLUTION_FAILED", $"the ledger has no blob object {id}");
        return (found.BlobId, found);
    }
}

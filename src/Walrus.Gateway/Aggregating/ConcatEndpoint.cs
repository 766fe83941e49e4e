using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;
using Walrus.Ledger.Objects;

namespace Walrus.Gateway.Aggregating;

/// <summary><c>GET</c> and <c>POST /v1alpha/blobs/concat</c>: returns the concatenation of several blobs (HTTP API 4.5).</summary>
internal sealed class ConcatEndpoint(Aggregator aggregator, ReadPayments payments, AttributeHeaders allowed)
{
    /// <summary>Sends the blobs that are listed in the query string.</summary>
    public Task ReadAsync(HttpContext http, IDisposable pass) => SendAsync(http, ConcatRequest.Parse(http.Request.Query), pass);

    /// <summary>Sends the blobs that are listed in the request body.</summary>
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
            // Check for missing data before the response starts. After that, it can only be reported by aborting the connection.
            blobs.Add(await aggregator.FindAsync(blob, http.RequestAborted));
        }

        if (!HttpMethods.IsPost(http.Request.Method) && await ReadHeaders.TryEndAsync(http, request.Tag, takesRanges: false))
            return;
        bool isWanted = !HttpMethods.IsHead(http.Request.Method);
        using PaidRead paid = isWanted
            ? await payments.AdmitAsync(http.Request, blobs.Sum(static blob => blob.UnencodedLength), http.RequestAborted)
            : PaidRead.Free;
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

    /// <summary>Resolves a blob id or an object id.</summary>
    private async ValueTask<(BlobId Blob, BlobObject? Object)> ResolveAsync(string item, CancellationToken cancellationToken)
    {
        if (BlobId.TryParse(item, out BlobId blob))
            return (blob, null);
        if (!ObjectId.TryParse(item, out ObjectId id))
            throw new RefusalException(ErrorStatus.InvalidArgument, "INVALID_ID_FORMAT", $"'{item}' is neither a blob id nor an object id");
        BlobObject found = await aggregator.FindObjectAsync(id, cancellationToken)
            ?? throw new RefusalException(ErrorStatus.NotFound, "OBJECT_ID_RESOLUTION_FAILED", $"the ledger has no blob object {id}");
        return (found.BlobId, found);
    }
}

/// <summary>A request to concatenate blobs, which are given by blob id or object id (HTTP API 4.5).</summary>
/// <param name="Items">The trimmed ids. There is at least one.</param>
/// <param name="Check">The consistency check to apply to each blob.</param>
internal sealed record ConcatRequest(IReadOnlyList<string> Items, ConsistencyCheck Check)
{
    private const string Ids = "ids";

    /// <summary>The maximum number of blobs in one response.</summary>
    public const int MaxItems = 1000;

    /// <summary>The ETag of the response.</summary>
    public string Tag => System.Buffers.Text.Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(',', Items))));

    /// <summary>Parses <c>?ids=a,b</c> and the two consistency flags.</summary>
    /// <exception cref="RefusalException">The query is malformed, lists no blobs, or sets both flags.</exception>
    public static ConcatRequest Parse(IQueryCollection query)
    {
        QueryReader read = new(query);
        string ids = read.Text(Ids) ?? throw RefusalException.Malformed("query parameter 'ids' is missing");
        return Of(ids.Split(','), ConsistencyQuery.Read(read));
    }

    /// <summary>Reads the JSON body.</summary>
    /// <exception cref="RefusalException">The body is malformed, lists no blobs, or sets both flags.</exception>
    public static ConcatRequest Parse(JsonElement body)
    {
        JsonBody.RequireMembers(body, Ids, ConsistencyQuery.StrictCheck, ConsistencyQuery.SkipCheck);
        return Of(
            JsonBody.Texts(body, Ids),
            ConsistencyQuery.Choose(JsonBody.Flag(body, ConsistencyQuery.StrictCheck), JsonBody.Flag(body, ConsistencyQuery.SkipCheck)));
    }

    private static ConcatRequest Of(IEnumerable<string> ids, ConsistencyCheck check)
    {
        string[] items = [.. ids.Select(static item => item.Trim()).Where(static item => item.Length > 0)];
        return items.Length switch
        {
            0 => throw RefusalException.Malformed("'ids' names no blob"),
            > MaxItems => throw RefusalException.Malformed($"'ids' names {items.Length} blobs; at most {MaxItems} are allowed"),
            _ => new ConcatRequest(items, check),
        };
    }
}

using System.Collections.Frozen;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Aggregating;

/// <summary>Sets the content and caching headers of read responses (HTTP API 4.1).</summary>
internal static class ReadHeaders
{
    /// <summary>Sets the headers that are common to 200, 206 and 304 responses.</summary>
    /// <param name="tag">The ETag. It is sent without quotes, because existing clients compare it in that form.</param>
    /// <param name="takesRanges">Whether range requests are supported.</param>
    public static void SetValidators(HttpResponse response, string tag, bool takesRanges)
    {
        response.Headers["ETag"] = tag;
        response.Headers.CacheControl = "public, max-age=86400, stale-while-revalidate=3600";
        response.Headers.AcceptRanges = takesRanges ? "bytes" : "none";
        // A request can choose the content type, so caches must not reuse one client's choice for other clients.
        response.Headers.Append(HeaderNames.Vary, "accept, content-type");
    }

    /// <summary>
    /// Evaluates a conditional request and sends 304 or 412 if appropriate. Returns false if processing should continue. Call this only for
    /// content that exists.
    /// </summary>
    public static async ValueTask<bool> TryEndAsync(HttpContext http, string tag, bool takesRanges)
    {
        if (Preconditions.Evaluate(http.Request, tag) is not { } status)
            return false;
        if (status == StatusCodes.Status304NotModified)
        {
            http.Response.StatusCode = status;
            SetValidators(http.Response, tag, takesRanges);
        }
        else
        {
            await http.RefuseAsync(status, $"If-Match does not match the ETag {tag}");
        }

        return true;
    }

    /// <summary>Sets the content headers. A content type from the request takes precedence over the blob's attributes.</summary>
    public static void SetContent(
        HttpContext http, long? length, AttributeHeaders allowed, IEnumerable<KeyValuePair<string, string>> attributes)
    {
        IHeaderDictionary headers = http.Response.Headers;
        headers.XContentTypeOptions = "nosniff";
        headers.ContentLength = length;
        if (WishedType(http.Request) is { } type)
            headers.ContentType = type;
        allowed.Add(headers, attributes);
        if (headers.ContentType.Count == 0)
            headers.ContentType = WalrusJson.BcsMediaType;
    }

    /// <summary>Tells a browser to save the response, under the file name that it already has.</summary>
    public static void SetAttachment(IHeaderDictionary headers) => headers.ContentDisposition =
        headers.ContentDisposition.ToString().Split(';', 2) is [_, string parameters] ? $"attachment;{parameters}" : "attachment";

    /// <summary>
    /// Returns the content type that the request specifies, if it is a valid header value. Blobs have no type of their own.
    /// </summary>
    private static string? WishedType(HttpRequest request)
    {
        string accept = request.Headers.Accept.ToString();
        if (!accept.Contains('*') && HeaderText.IsAsciiValue(accept))
            return accept;
        return HttpMethods.IsGet(request.Method) && request.ContentType is { } own && HeaderText.IsAsciiValue(own) ? own : null;
    }
}

/// <summary>
/// Converts blob attributes and the tags of quilt files to response headers. Only allowed headers are added, and existing headers are not
/// replaced (HTTP API 4.4, 4.6).
/// </summary>
/// <param name="allowed">The allowed names (case-insensitive), or null to allow all except the headers that control proxies.</param>
internal sealed class AttributeHeaders(IEnumerable<string>? allowed)
{
    // Attributes must never control a response's length, framing or access.
    private static readonly FrozenSet<string> Reserved = new[]
    {
        "connection", "content-length", "content-range", "date", "etag", "keep-alive", "proxy-authenticate",
        "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade",

        // These headers would let a stored page take over the whole origin, or set cookies for the dashboard's host.
        "service-worker-allowed", "set-cookie",
    }.ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    private readonly FrozenSet<string>? _allowed = allowed?.ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Adds the attributes as headers. Call this after the response's own headers have been set.</summary>
    public void Add(IHeaderDictionary headers, IEnumerable<KeyValuePair<string, string>> attributes)
    {
        foreach ((string name, string value) in attributes)
        {
            bool isAllowed = _allowed?.Contains(name) ?? !SiteFiles.IsForProxies(name);
            if (isAllowed && !Reserved.Contains(name) && !headers.ContainsKey(name)
                && HeaderText.IsName(name) && HeaderText.IsValue(value))
                headers[name] = value;
        }
    }
}

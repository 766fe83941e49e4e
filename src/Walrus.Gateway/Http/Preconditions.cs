using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Walrus.Gateway.Http;

/// <summary>
/// Evaluates conditional requests (RFC 9110, 13). Use this only for content that exists, because a cache keeps its copy after a 304. ETags
/// are accepted with or without quotes, because the API sends them unquoted (HTTP API 4.1).
/// </summary>
internal static class Preconditions
{
    private const string Any = "*";
    private const string Weak = "W/";

    /// <summary>Returns the status code that ends the request, or null if processing should continue.</summary>
    public static int? Evaluate(HttpRequest request, string tag)
    {
        if (request.Headers.IfMatch.Count > 0 && !Names(request.Headers.IfMatch, tag, isStrong: true))
            return StatusCodes.Status412PreconditionFailed;
        return Names(request.Headers.IfNoneMatch, tag, isStrong: false) ? StatusCodes.Status304NotModified : null;
    }

    /// <summary>
    /// Returns whether the <c>Range</c> header applies, which is the case if <c>If-Range</c> is absent or matches the ETag.
    /// </summary>
    public static bool WantsRange(HttpRequest request, string tag) =>
        request.Headers.IfRange.Count == 0
        || (request.Headers.IfRange.ToString() != Any && Names(request.Headers.IfRange, tag, isStrong: true));

    private static bool Names(StringValues header, string tag, bool isStrong) => header
        .SelectMany(static value => (value ?? "").Split(','))
        .Select(static value => value.Trim())
        .Any(value => value == Any || (isStrong ? value : WithoutWeakness(value)).Trim('"') == tag);

    private static string WithoutWeakness(string value) => value.StartsWith(Weak, StringComparison.Ordinal) ? value[Weak.Length..] : value;
}

using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Walrus.Gateway.Http;

/// <summary>
/// Conditional requests (RFC 9110, 13). Evaluate them only for content that exists: a cache keeps an answer of 304 for good.
/// Tags are taken with and without quotation marks, since the interface sends them without (HTTP API 4.1).
/// </summary>
internal static class Preconditions
{
    private const string Any = "*";
    private const string Weak = "W/";

    /// <summary>The status that ends the request, or null to continue.</summary>
    public static int? Evaluate(HttpRequest request, string tag)
    {
        if (request.Headers.IfMatch.Count > 0 && !Names(request.Headers.IfMatch, tag, isStrong: true))
            return StatusCodes.Status412PreconditionFailed;
        return Names(request.Headers.IfNoneMatch, tag, isStrong: false) ? StatusCodes.Status304NotModified : null;
    }

    /// <summary>Whether the ranges of a request are wanted of this content: without <c>If-Range</c>, or when it names the tag.</summary>
    public static bool WantsRange(HttpRequest request, string tag) =>
        request.Headers.IfRange.Count == 0
        || (request.Headers.IfRange.ToString() != Any && Names(request.Headers.IfRange, tag, isStrong: true));

    private static bool Names(StringValues header, string tag, bool isStrong) => header
        .SelectMany(static value => (value ?? "").Split(','))
        .Select(static value => value.Trim())
        .Any(value => value == Any || (isStrong ? value : WithoutWeakness(value)).Trim('"') == tag);

    private static string WithoutWeakness(string value) => value.StartsWith(Weak, StringComparison.Ordinal) ? value[Weak.Length..] : value;
}

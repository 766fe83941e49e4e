using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol;

/// <summary>
/// Handles CORS. If a bucket has CORS rules, they apply. Otherwise any origin may read public data and use presigned URLs and forms, which
/// carry their own credentials. A URL that is signed for an origin works from that origin regardless of the rules.
/// </summary>
internal sealed class CrossOrigin(CatalogDatabase catalog, RequestBudget budget)
{
    private const int StepsPerPattern = 16;

    /// <summary>Sets the CORS headers of any response other than a preflight, including error responses.</summary>
    public static Task AllowAsync(S3Request request)
    {
        IHeaderDictionary headers = request.Response.Headers;
        string method = request.Http.Request.Method;
        if (FindSignedOrigin(request) is { } signed)
        {
            (headers.AccessControlAllowOrigin, headers.AccessControlExposeHeaders, headers.Vary) = (signed, "*", "Origin");
        }
        else if (request.Found.Bucket?.Settings.Cors is { } rules)
        {
            // Prevent caches from serving a cross-origin request with the response to a request that had no origin.
            headers.Vary = "Origin";
            method = request.Header("Access-Control-Request-Method") ?? method;
            if (request.Header("Origin") is { } origin && Array.Find(rules, rule => rule.Allows(origin, method, [])) is { } match)
                Apply(match, origin, headers);
        }
        else if (IsOpenByDefault(request, method) && request.Header("Authorization") is null)
        {
            (headers.AccessControlAllowOrigin, headers.AccessControlExposeHeaders) = ("*", "*");
        }

        return Task.CompletedTask;
    }

    public async Task AnswerPreflightAsync(S3Request request)
    {
        if ((request.Header("Origin"), request.Header("Access-Control-Request-Method")) is not ({ } origin, { } method))
            throw new S3Exception(400, "BadRequest", "A preflight request needs the headers Origin and Access-Control-Request-Method.");

        IHeaderDictionary headers = request.Response.Headers;
        string[] wanted = request.Header("Access-Control-Request-Headers")
            ?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        CorsRule[]? rules = (await catalog.QueryAsync(db => db.FindBucketAsync(request.BucketName)))?.Settings.Cors;
        if (FindSignedOrigin(request) is not null || (rules is null && IsOpenByDefault(request, method)))
        {
            // The wildcard does not cover Authorization.
            (headers.AccessControlAllowOrigin, headers.AccessControlAllowHeaders) = ("*", "*");
            headers.AccessControlAllowMethods = "GET, HEAD, PUT, POST, DELETE";
            return;
        }

        await budget.PayAsync(request, (long)StepsPerPattern * wanted.Length * (rules?.Sum(static rule => rule.Headers.Length) ?? 0));
        CorsRule match = rules?.FirstOrDefault(rule => rule.Allows(origin, method, wanted)) ?? throw new S3Exception(
            403, "AccessForbidden", $"No CORS rule of the bucket allows {method} from {origin} with these headers.");
        Apply(match, origin, headers);
        headers.AccessControlAllowHeaders = wanted.Length > 0 ? string.Join(", ", wanted).ToLowerInvariant() : null;
        headers.Vary = "Origin, Access-Control-Request-Headers, Access-Control-Request-Method";
    }

    /// <summary>
    /// Returns the origin that a URL was signed for. Only version 4 object URLs qualify, because their signature covers the query.
    /// </summary>
    private static string? FindSignedOrigin(S3Request request) =>
        request.Parameter(S3Extensions.OriginParameter) is { } origin && origin == request.Header("Origin")
        && request.Parameter("X-Amz-Algorithm") == SignatureV4.Algorithm && request.Key.Length > 0
            ? origin
            : null;

    private static bool IsOpenByDefault(S3Request request, string method) => request.IsPresigned
        || (request.BucketName is [not '_', ..] && (method is "GET" or "HEAD" || (method == "POST" && request.IsForm)));

    private static void Apply(CorsRule rule, string origin, IHeaderDictionary headers)
    {
        bool isForAll = rule.Origins.Contains("*");
        headers.AccessControlAllowOrigin = isForAll ? "*" : origin;
        headers.AccessControlAllowCredentials = isForAll ? null : "true";
        headers.AccessControlAllowMethods = string.Join(", ", rule.Methods);
        headers.AccessControlExposeHeaders = rule.Exposed.Length > 0 ? string.Join(", ", rule.Exposed) : null;
        headers.AccessControlMaxAge = rule.MaxAgeSeconds is { } seconds ? $"{seconds}" : null;
    }
}

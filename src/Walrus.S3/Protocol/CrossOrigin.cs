using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol;

/// <summary>
/// CORS. A bucket's rules decide if it has any. Otherwise every page may use presigned links and forms, which carry their own
/// credentials, and may read what is public anyway. A link that is signed for one origin works there whatever the rules say.
/// </summary>
internal sealed class CrossOrigin(CatalogDatabase catalog, RequestBudget budget)
{
    private const int StepsPerPattern = 16;

    /// <summary>Sets the headers of any answer but a preflight's, also those of an error.</summary>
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
            // A cache must not give a page the answer that it got for a request without an origin.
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

    /// <summary>Only a version 4 link to an object counts: its signature covers the query, so only its signer names an origin.</summary>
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

using Microsoft.AspNetCore.Http;
using Walrus.Client.Collections;
using Walrus.Gateway.Websites;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// Serves a bucket at <c>BUCKET.s3-website.DOMAIN</c>, by the same rules as a site. Visitors are anonymous, and an object that they may
/// not read counts as missing.
/// </summary>
internal sealed class WebsiteEndpoint(CatalogDatabase catalog, RequestAccess access, ReadEndpoints reads)
{
    private static readonly string[] Conditions = ["Range", "If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since"];

    private sealed record Readable(string Key, Lookup Found, Permit Permit);

    public async Task ServeAsync(S3Request request)
    {
        string path = request.Key;
        request.Found = await catalog.QueryAsync(db => db.LookUpAsync("", request.BucketName, path, withExtent: true));
        WebsiteSettings settings = request.Bucket.Settings.Website
            ?? throw S3Exception.OfBucket(404, "NoSuchWebsiteConfiguration", request.BucketName, "The bucket has no website.");

        Website<Readable> website = new(RulesOf(settings, request), new Objects(request, catalog, access));
        WebsiteResponse<Readable> answer = await website.ResolveAsync(path, spellings: [path], acceptsHtml: false);
        request.Response.StatusCode = answer.Status;
        if (answer.Location is { } location)
        {
            request.Response.Headers.Location = Redirects.WithQuery(location, request.Http.Request);
            return;
        }

        (request.Key, request.Found, request.Permit) =
            answer.File ?? throw new S3Exception(404, "NoSuchKey", $"'{path}' does not exist, or is not public.");
        if (answer.Status == StatusCodes.Status200OK && request.Found.Object!.Headers.TryGetValue(ObjectHeaders.Redirect, out string? to))
        {
            request.Response.Redirect(SiteFiles.EscapeTarget(to), permanent: true);
            return;
        }

        // Remove the conditional headers, because they apply to the requested object and not to the error page.
        foreach (string condition in answer.Status == StatusCodes.Status200OK ? [] : Conditions)
            request.Http.Request.Headers.Remove(condition);
        await reads.GetAsync(request);
    }

    private static WebsiteRules RulesOf(WebsiteSettings settings, S3Request request)
    {
        RoutingRule[] rules = settings.RedirectAll is { } all ? [all] : settings.Rules ?? [];
        return new WebsiteRules
        {
            Index = settings.Index ?? WebsiteRules.Plain.Index,
            ErrorPage = settings.ErrorKey,
            Redirects =
            [
                // Unconditional rules take precedence over error rules, even if they come later.
                .. rules.Where(static rule => rule.Error is null or 403 or 404)
                    .OrderBy(static rule => rule.Error is not null)
                    .Select(rule => new RedirectRule(
                        key => FindTarget(rule, key, request), rule.Status ?? 301, IsForced: rule.Error is null)),
            ],
        };
    }

    private static string? FindTarget(RoutingRule rule, string key, S3Request request)
    {
        string prefix = rule.Prefix ?? "";
        if (!key.StartsWith(prefix, StringComparison.Ordinal))
            return null;

        // Applications redirect to "#!/", so URL syntax in the rule's own value is preserved.
        string target = rule switch
        {
            { NewKey: { } whole } => SiteFiles.EscapeTarget(whole),
            { NewPrefix: { } start } => SiteFiles.EscapeTarget(start) + CollectionPath.Escape(key[prefix.Length..]),
            _ => CollectionPath.Escape(key),
        };
        return $"{rule.Protocol ?? (request.From.IsSecure ? "https" : "http")}://{rule.Host ?? request.Header("Host")}/{target}";
    }

    private sealed class Objects(S3Request request, CatalogDatabase catalog, RequestAccess access) : IWebsiteFiles<Readable>
    {
        public async ValueTask<Readable?> FindAsync(string path)
        {
            if (path != request.Key)
            {
                request.Key = path;
                request.Found = await catalog.QueryAsync(db => db.LookUpAsync("", request.BucketName, path, withExtent: true));
            }

            try
            {
                if (request.Found.Object is not { Summary.IsMarker: false })
                    return null;
                await access.DecideAsync(request, S3Action.GetObject, RequestKind.Plain);
                return new Readable(path, request.Found, request.Permit);
            }
            catch (S3Exception ex) when (ex.Status == StatusCodes.Status403Forbidden)
            {
                return null;
            }
        }
    }
}

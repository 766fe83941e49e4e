using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;
using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;
using Walrus.Gateway.Websites;
using Walrus.Ledger.Publishing;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Collections;

/// <summary>Serves collections and sites, both under the gateway's routes and at their own origins (collections 5, 6).</summary>
internal sealed class CollectionEndpoints
{
    private const string Immutable = "public, max-age=31536000, immutable", Revalidated = "public, max-age=0, must-revalidate";
    private const string Collections = "/v1/collections/", Sites = "/v1/sites/";

    // These options control whether a failure to catch up with the ledger is thrown. A gateway that cannot reach the ledger still serves
    // known content, but must not report a file as missing.
    private const ConfigureAwaitOptions Loudly = ConfigureAwaitOptions.None, Quietly = ConfigureAwaitOptions.SuppressThrowing;

    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];

    private readonly LedgerReplica _replica;
    private readonly ReadGuard _guard;
    private readonly SiteHosts _hosts;
    private readonly FileSender _files;
    private readonly FolderListing _listing;
    private readonly ServedTypes _types;
    private readonly PreviousVersions _previous;
    private readonly Blocklist? _blocklist;

    public CollectionEndpoints(BlobServices blobs, ReadPayments payments, LedgerReplica replica, ReadGuard guard, SiteHosts hosts)
    {
        (_replica, _guard, _hosts) = (replica, guard, hosts);
        Opened = blobs.Collections;
        _files = new FileSender(blobs.Aggregator, blobs.Pieces, payments);
        _listing = new FolderListing(payments);
        _types = new ServedTypes(blobs.Pieces, payments);
        _previous = new PreviousVersions(replica, Opened);
        _blocklist = blobs.Blocklist;
    }

    public OpenCollections Opened { get; }

    /// <summary>The target of a request. <c>Site</c> is null for a collection.</summary>
    private sealed record Visit(HttpContext Http, BlobId Collection, SitePointer? Site, string SentPath, bool IsOrigin)
    {
        public string Path { get; } = UrlPath.MergeSlashes(Uri.UnescapeDataString(SentPath));

        /// <summary>The <c>Cache-Control</c> value. Content is immutable only if its URL contains the collection's id.</summary>
        public string Caching =>
            Site is null && (!IsOrigin || SiteHosts.IdInHost(Http.Request.Host.Host) == Collection.Bytes) ? Immutable : Revalidated;
    }

    private sealed record Resolved(Visit Visit, Manifest Collection, WebsiteRules Rules, WebsiteResponse<ManifestFile> Answer)
    {
        /// <summary>
        /// Whether a newer version of the site might give a different result. This is the case if the file is missing, or if a fallback
        /// file would be served for a path that looks like a file name.
        /// </summary>
        public bool MayBeOutdated => Visit.Site is not null && Answer.File?.Path != Visit.Path
            && (Answer.Status == StatusCodes.Status404NotFound || Visit.Path.Contains('.', StringComparison.Ordinal));
    }

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMethods(Collections + "{collection_id}/{**path}", Reading, _guard.Around((http, pass) =>
            ServeBelowAsync(http, Collections, http.BlobId("collection_id").Bytes, pass)));
        routes.MapMethods(Sites + "{site_id}/{**path}", Reading, _guard.Around((http, pass) =>
            ServeBelowAsync(http, Sites, http.ObjectId("site_id").Bytes, pass)));
    }

    public bool IsForOrigin(HttpContext http) => _hosts.IsOrigin(http.Request.Host.Host, out _);

    /// <summary>Creates the handler for all requests to a site's origin. The gateway's own routes are not reachable there.</summary>
    public RequestDelegate CreateOriginHandler() => _guard.Around(async (http, pass) =>
    {
        try
        {
            await ServeOriginAsync(http, pass);
        }
        catch (RefusalException ex) when (!http.Response.HasStarted && http.Request.AcceptsHtml())
        {
            // Send an error page to any client that accepts HTML, because crawlers and link previews do not mark their requests as
            // navigations.
            http.Response.Clear();
            await http.ErrorPageAsync(ex.StatusCode, ex.Message, ex.Reason);
        }
    });

    private Task ServeOriginAsync(HttpContext http, IDisposable pass)
    {
        if (!HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method))
            return RefuseMethodAsync(http);
        return _hosts.IsOrigin(http.Request.Host.Host, out Bytes32? id) && id is { } known
            ? ServeAsync(http, () => Visiting(http, known, http.RestOfPath("/"), isOrigin: true), pass)
            : throw new RefusalException(ErrorStatus.NotFound, "SITE_NOT_FOUND", "no site has this name");
    }

    private static Task RefuseMethodAsync(HttpContext http)
    {
        http.Response.Headers.Allow = "GET, HEAD, OPTIONS";
        if (!HttpMethods.IsOptions(http.Request.Method))
            return http.TextAsync(StatusCodes.Status405MethodNotAllowed, "A site only serves files.\n");
        http.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    private static void Redirect(HttpContext http, int status, string location)
    {
        http.Response.StatusCode = status;
        http.Response.Headers.Location = Redirects.WithQuery(location, http.Request);
    }

    private Task ServeBelowAsync(HttpContext http, string prefix, Bytes32 id, IDisposable pass)
    {
        string[] rest = http.RestOfPath(prefix).Split('/', 2);
        if (rest.Length == 1)
        {
            Redirect(http, StatusCodes.Status302Found, $"./{UrlPath.Normalize(rest[0])}/");
            return Task.CompletedTask;
        }

        return prefix == Sites
            ? ServeAsync(http, () => Visiting(http, id, rest[1], isOrigin: false), pass)
            : ServeAsync(http, () => new Visit(http, new BlobId(id), Site: null, rest[1], IsOrigin: false), pass);
    }

    /// <summary>
    /// Looks up the id as a site. For a request to a site origin, the id may also be a collection. Returns null if the replica has neither.
    /// </summary>
    private Visit? Visiting(HttpContext http, Bytes32 id, string path, bool isOrigin)
    {
        Visit? visit = _replica.Read(machine =>
            machine.FindSite(new ObjectId(id)) is { } site ? new Visit(http, site.Collection, site, path, isOrigin)
            : isOrigin && machine.FindBlob(new BlobId(id)) is not null ? new Visit(http, new BlobId(id), null, path, isOrigin)
            : null);
        return visit?.Site is not null && _blocklist?.Contains(id) == true ? throw Refusals.Blocked(new ObjectId(id)) : visit;
    }

    /// <summary>
    /// Serves a request, and catches up with the ledger if the result may be stale. Another gateway may have served a page of a site or
    /// version that this gateway has not seen yet.
    /// </summary>
    private async Task ServeAsync(HttpContext http, Func<Visit?> find, IDisposable pass)
    {
        await _replica.RequireRecentAsync(http.RequestAborted);
        Resolved? resolved = find() is { } visit ? await TryResolveAsync(visit) : null;
        if (resolved is null || resolved.MayBeOutdated)
        {
            bool isMissing = resolved?.Answer.Status is null or StatusCodes.Status404NotFound;
            await _replica.RequireCaughtUpAsync(http.RequestAborted).ConfigureAwait(isMissing ? Loudly : Quietly);
            Visit current = find()
                ?? throw new RefusalException(ErrorStatus.NotFound, "SITE_NOT_FOUND", "no site or collection has this id");
            if (current.Collection != resolved?.Visit.Collection)
                resolved = await ResolveAsync(current);
        }

        await SendAsync(resolved!, pass);
    }

    /// <summary>Returns null if the site's collection no longer exists, because the site may now point to a newer one.</summary>
    private async ValueTask<Resolved?> TryResolveAsync(Visit visit)
    {
        try
        {
            return await ResolveAsync(visit);
        }
        catch (RefusalException ex) when (ex.StatusCode == StatusCodes.Status404NotFound && visit.Site is not null)
        {
            return null;
        }
    }

    private async ValueTask<Resolved> ResolveAsync(Visit visit)
    {
        HttpRequest request = visit.Http.Request;
        CancellationToken aborted = visit.Http.RequestAborted;
        Manifest collection = await Opened.OpenAsync(visit.Collection, aborted);
        if (collection.IsLocked)
        {
            string message = $"the collection {collection.Id} is private, so no gateway can serve it; download it with its encryption key";
            throw new RefusalException(ErrorStatus.PermissionDenied, "PRIVATE_COLLECTION", message);
        }

        WebsiteRules rules = visit.IsOrigin ? await Opened.GetRulesAsync(collection, aborted) : WebsiteRules.Plain;
        CollectionFiles files = new(collection, rules.HiddenFile, aborted);
        if (!visit.IsOrigin && visit.Path is "" or [.., '/'] && FolderListing.WantsJson(request) && await files.HasFolderAsync(visit.Path))
            return new Resolved(visit, collection, rules, new(StatusCodes.Status200OK, IsListing: true));

        string[] spellings = UrlPath.SpellingsOf(visit.SentPath);
        Website<ManifestFile> website = new(rules, files);
        WebsiteResponse<ManifestFile> answer = await website.ResolveAsync(visit.Path, spellings, request.AcceptsHtml());
        if (visit is { IsOrigin: true, Site: { } site } && PreviousVersions.AreWanted(request, visit.Path, answer)
            && await _previous.FindAsync(site, visit.Path, aborted) is { } earlier)
            return new Resolved(visit, earlier.Collection, rules, new(StatusCodes.Status200OK, earlier.File));
        return new Resolved(visit, collection, rules, answer);
    }

    private async Task SendAsync(Resolved resolved, IDisposable pass)
    {
        (Visit visit, Manifest collection, _, WebsiteResponse<ManifestFile> answer) = resolved;
        HttpContext http = visit.Http;
        if (answer.File?.Path != visit.Path)
            http.Response.Headers.Append(HeaderNames.Vary, "accept");

        if (answer.Location is { } location)
        {
            // Without this header, browsers would cache a 301 forever, even after a rollback.
            http.Response.Headers.CacheControl = visit.Caching;
            Redirect(http, answer.Status, location);
        }
        else if (answer.IsListing)
        {
            await _listing.SendAsync(http, collection, visit.Path, visit.Caching, pass);
        }
        else if (answer.File is { } found)
        {
            await SendFileAsync(resolved, found, pass);
        }
        else
        {
            throw new RefusalException(ErrorStatus.NotFound, "FILE_NOT_FOUND", $"collection {collection.Id} has no file '{visit.Path}'");
        }
    }

    private async Task SendFileAsync(Resolved resolved, ManifestFile found, IDisposable pass)
    {
        HttpContext http = resolved.Visit.Http;
        int status = resolved.Answer.Status;
        (ManifestFile file, string? coding) =
            resolved.Visit.IsOrigin ? await CompressedFiles.ChooseAsync(http.Request, resolved.Collection, found) : (found, null);

        // Skip content type detection if a precondition ends the request, so that revalidation does not depend on the storage nodes.
        bool isSettled = status == StatusCodes.Status200OK && Preconditions.Evaluate(http.Request, file.Hash.ToString()) is not null;
        string? type = isSettled ? null : await _types.FindAsync(found with { ContentType = file.ContentType }, http.RequestAborted);
        await _files.SendAsync(http, file, status, () => Describe(resolved, type, coding), pass);
    }

    private static void Describe(Resolved resolved, string? type, string? coding)
    {
        Visit visit = resolved.Visit;
        IHeaderDictionary headers = visit.Http.Response.Headers;
        headers.ContentType = type;
        headers.CacheControl = visit.Caching;
        headers.XContentTypeOptions = "nosniff";
        if (!visit.IsOrigin)
            return;

        headers.ContentEncoding = coding;
        IEnumerable<HeaderRule> matching = resolved.Rules.Headers.Where(rule => rule.Pattern.Match(visit.Path) is not null);
        foreach (IGrouping<string, HeaderRule> header in matching.GroupBy(static rule => rule.Name, StringComparer.OrdinalIgnoreCase))
            headers[header.Key] = string.Join(", ", header.Select(static rule => rule.Value).Distinct());
        headers.Append(HeaderNames.Vary, "accept-encoding");

        // Do not cache a file from the previous version, because a cache would also serve it to other kinds of requests.
        if (resolved.Collection.Id != visit.Collection)
            headers.CacheControl = "no-store";
    }
}

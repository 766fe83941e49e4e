using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Collections;
using Walrus.Gateway.Websites;
using Walrus.Ledger.Publishing;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Serves scripts, styles and images from a site's previous version to pages that were open when the site was updated. Pages and data are
/// never served from that version, because a removed page must stay removed and a dataset must not mix two versions.
/// </summary>
internal sealed partial class PreviousVersions(LedgerReplica replica, OpenCollections collections)
{
    private static readonly TimeSpan Overlap = TimeSpan.FromDays(1);

    /// <summary>
    /// Returns whether the request is for a subresource for which the current version would return an error or a fallback page.
    /// </summary>
    public static bool AreWanted(HttpRequest request, string path, WebsiteResponse<ManifestFile> current)
    {
        bool isOtherPage = current is { Status: StatusCodes.Status200OK, File: { } file } && IsPage(file) && file.Path != path;
        bool isMissing = current.Status == StatusCodes.Status404NotFound || isOtherPage;
        return isMissing && !current.IsForced && IsSubresource(request, path);
    }

    public async ValueTask<(Manifest Collection, ManifestFile File)?> FindAsync(
        SitePointer site, string path, CancellationToken cancellationToken)
    {
        var now = DateTimeOffset.FromUnixTimeMilliseconds((long)replica.Read(static machine => machine.Head.Header.TimestampMs));
        if (now - site.Moved >= Overlap || site.Previous is not { } previous)
            return null;
        try
        {
            Manifest collection = await collections.OpenAsync(previous, cancellationToken);
            ManifestFile? file = await new CollectionFiles(collection, hidden: SiteFiles.Headers, cancellationToken).FindAsync(path);
            return file is null || IsPage(file) ? null : (collection, file);
        }
        catch (Exception ex)
            when (ex is RefusalException { StatusCode: 404 or 451 } or InvalidManifestException or PrivateCollectionException)
        {
            // The previous version may have been deleted or blocked, may be private, or may not be a valid collection.
            return null;
        }
    }

    private static bool IsPage(ManifestFile file) => file.ContentType.StartsWith("text/html", StringComparison.OrdinalIgnoreCase);

    private static bool IsSubresource(HttpRequest request, string path)
    {
        IHeaderDictionary headers = request.Headers;
        bool isForeign = headers["Sec-Fetch-Site"].ToString() is not ("" or "same-origin");
        if (isForeign || headers["Sec-Fetch-Mode"] == "navigate" || request.AcceptsHtml())
            return false;

        return headers["Sec-Fetch-Dest"].ToString() switch
        {
            "document" or "frame" or "iframe" or "embed" or "object" => false,
            // Decide by the file type, because fetch() loads both code and data, and browsers omit Sec-Fetch-Dest over plain HTTP.
            "empty" or "" => CodeOrFont().IsMatch(path) || headers.Accept.ToString().StartsWith("image/", StringComparison.Ordinal),
            _ => true,
        };
    }

    [GeneratedRegex(@"\.([cm]?js|css|wasm|woff2?|[ot]tf)(\.br|\.gz)?$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex CodeOrFont();
}

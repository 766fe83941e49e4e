using Microsoft.AspNetCore.Http;
using Walrus.Client.Collections;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Websites;

/// <summary>The rules by which a collection or bucket resolves request paths.</summary>
internal sealed record WebsiteRules
{
    /// <summary>The rules that serve files unchanged, with index pages and folder listings.</summary>
    public static WebsiteRules Plain { get; } = new() { ListsFolders = true };

    /// <summary>The file that is served for a folder.</summary>
    public string Index { get; init; } = "index.html";

    /// <summary>The file that is sent with status 404, if it exists.</summary>
    public string? ErrorPage { get; init; }

    /// <summary>Whether <c>/about</c> serves <c>about.html</c>, and <c>/about/</c> redirects to <c>/about</c>.</summary>
    public bool AddsHtml { get; init; }

    public bool ListsFolders { get; init; }

    /// <summary>Whether the root index page is served for missing pages, as single-page applications require.</summary>
    public bool FallsBackToIndex { get; init; }

    /// <summary>A file that is not served, because it holds a password.</summary>
    public string? HiddenFile { get; init; }

    /// <summary>
    /// The redirect rules. Only the first match applies, and an existing file takes precedence unless the rule is forced.
    /// </summary>
    public IReadOnlyList<RedirectRule> Redirects { get; init; } = [];

    public IReadOnlyList<HeaderRule> Headers { get; init; } = [];
}

/// <summary>The files of a website. Paths have no leading slash.</summary>
internal interface IWebsiteFiles<TFile> where TFile : class
{
    ValueTask<TFile?> FindAsync(string path);

    /// <summary>Returns whether a folder contains any files. The path is empty or ends with a slash.</summary>
    ValueTask<bool> HasFolderAsync(string folder) => default;
}

/// <summary>The result of resolving a path. If it has no file, location or listing, the path does not exist.</summary>
internal readonly record struct WebsiteResponse<TFile>(int Status, TFile? File = null, string? Location = null, bool IsListing = false)
    where TFile : class
{
    /// <summary>Whether a forced rule produced this result without checking for the file.</summary>
    public bool IsForced { get; init; }
}

/// <summary>Resolves a path to a file, a redirect or a listing (collections 6). It is used for both sites and S3 buckets.</summary>
internal sealed class Website<TFile>(WebsiteRules rules, IWebsiteFiles<TFile> files) where TFile : class
{
    private const int Ok = 200, Found = 302, NotFound = 404;

    /// <summary>Resolves a path that has no leading slash.</summary>
    /// <param name="path">The decoded path.</param>
    /// <param name="spellings">The path in each form that redirect rules are matched against.</param>
    /// <param name="acceptsHtml">Whether the request accepts an HTML page.</param>
    public async ValueTask<WebsiteResponse<TFile>> ResolveAsync(string path, string[] spellings, bool acceptsHtml)
    {
        foreach (RedirectRule rule in rules.Redirects)
        {
            if (spellings.Select(rule.FindTarget).FirstOrDefault(static found => found is not null) is not { } target)
                continue;
            if (target is RedirectRule.Stay)
                break;
            return rule.IsForced
                ? (await FollowAsync(target, rule.Status)) with { IsForced = true }
                : await FindAsync(path) ?? await FollowAsync(target, rule.Status);
        }

        return await FindAsync(path)
            ?? await ListAsync(path)
            ?? await FindErrorPageAsync()
            ?? Serve(rules.FallsBackToIndex && acceptsHtml ? await files.FindAsync(rules.Index) : null, Ok)
            ?? new WebsiteResponse<TFile>(NotFound);
    }

    private static bool IsFolder(string path) => path is "" or [.., '/'];

    private static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];

    private static WebsiteResponse<TFile>? Serve(TFile? file, int status) => file is null ? null : new(status, file);

    /// <summary>
    /// Redirects to the same path with a trailing slash. The location is relative, so that it works under any path prefix.
    /// </summary>
    private static WebsiteResponse<TFile> AddSlash(string path) => new(Found, Location: $"./{UrlPath.Escape(NameOf(path))}/");

    private async ValueTask<WebsiteResponse<TFile>?> FindAsync(string path)
    {
        if (await FindPageAsync(path) is { } file)
            return Serve(file, Ok);
        if (!IsFolder(path))
            return await files.FindAsync($"{path}/{rules.Index}") is null ? null : AddSlash(path);

        // Redirect /about/ to /about if about.html exists, because the page's relative links work only without the trailing slash.
        string page = path.TrimEnd('/');
        bool isPage = rules.AddsHtml && page.Length > 0 && await files.FindAsync($"{page}.html") is not null;
        return isPage ? await ListAsync(path) ?? new WebsiteResponse<TFile>(Found, Location: $"/{UrlPath.Escape(page)}") : null;
    }

    private async ValueTask<WebsiteResponse<TFile>?> FindErrorPageAsync() =>
        rules.ErrorPage is { } page ? Serve(await files.FindAsync(page), NotFound) : null;

    private async ValueTask<TFile?> FindPageAsync(string path) => IsFolder(path)
        ? await files.FindAsync(path + rules.Index)
        : await files.FindAsync(path) ?? (rules.AddsHtml ? await files.FindAsync($"{path}.html") : null);

    private async ValueTask<WebsiteResponse<TFile>?> ListAsync(string path)
    {
        if (!rules.ListsFolders || !await files.HasFolderAsync(IsFolder(path) ? path : $"{path}/"))
            return null;
        return IsFolder(path) ? new WebsiteResponse<TFile>(Ok, IsListing: true) : AddSlash(path);
    }

    private async ValueTask<WebsiteResponse<TFile>> FollowAsync(string target, int status)
    {
        if (status is >= 300 and < 400)
            return new WebsiteResponse<TFile>(status, Location: target);

        string path = UrlPath.MergeSlashes(Uri.UnescapeDataString(target.Split('?', '#')[0]));
        TFile? file = await FindPageAsync(path) ?? await FindPageAsync(IsFolder(path) ? path.TrimEnd('/') : $"{path}/");
        return Serve(file, status) ?? await FindErrorPageAsync() ?? new WebsiteResponse<TFile>(NotFound);
    }
}

internal static class Visitors
{
    public static bool AcceptsHtml(this HttpRequest request) =>
        request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);
}

internal static class Redirects
{
    /// <summary>Appends the request's query to the location, unless the location has its own.</summary>
    public static string WithQuery(string location, HttpRequest request)
    {
        string query = request.QueryString.ToUriComponent();
        if (location.Contains('?', StringComparison.Ordinal) || !HeaderText.IsAsciiValue(query))
            return location;
        int fragment = location.IndexOf('#', StringComparison.Ordinal);
        return location.Insert(fragment < 0 ? location.Length : fragment, query);
    }
}

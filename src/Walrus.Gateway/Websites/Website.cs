using Microsoft.AspNetCore.Http;
using Walrus.Client.Collections;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Websites;

/// <summary>How a collection or a bucket answers requests for paths.</summary>
internal sealed record WebsiteRules
{
    /// <summary>Files as they are, with index pages and listings.</summary>
    public static WebsiteRules Plain { get; } = new() { ListsFolders = true };

    /// <summary>The file that stands for its folder.</summary>
    public string Index { get; init; } = "index.html";

    /// <summary>The file that is sent with status 404, if it exists.</summary>
    public string? ErrorPage { get; init; }

    /// <summary>Whether <c>/about</c> finds <c>about.html</c>.</summary>
    public bool AddsHtml { get; init; }

    public bool ListsFolders { get; init; }

    /// <summary>Whether the top index answers for missing pages, as applications with their own routes need.</summary>
    public bool FallsBackToIndex { get; init; }

    public IReadOnlyList<RedirectRule> Redirects { get; init; } = [];

    public IReadOnlyList<HeaderRule> Headers { get; init; } = [];
}

/// <summary>The files of a website. Paths have no slash at their start.</summary>
internal interface IWebsiteFiles<TFile> where TFile : class
{
    ValueTask<TFile?> FindAsync(string path);

    /// <summary>A file of the version that open pages may still use.</summary>
    ValueTask<TFile?> FindEarlierAsync(string path) => default;

    /// <summary>Whether there are files below a path that is empty or ends in a slash.</summary>
    ValueTask<bool> HasFolderAsync(string folder) => default;
}

/// <summary>What a website answers. If nothing is set, the path does not exist.</summary>
internal readonly record struct WebsiteAnswer<TFile>(int Status, TFile? File = null, string? Location = null, bool IsListing = false)
    where TFile : class;

/// <summary>Resolves a path to a file, a redirect or a listing (collections 6). Sites and S3's buckets share it.</summary>
internal sealed class Website<TFile>(WebsiteRules rules, IWebsiteFiles<TFile> files) where TFile : class
{
    private const int Ok = 200, Found = 302, NotFound = 404;

    /// <summary>Resolves a decoded path without its first slash.</summary>
    public async ValueTask<WebsiteAnswer<TFile>> ResolveAsync(string path, bool acceptsHtml) =>
        await ApplyRedirectsAsync(path, isForced: true)
        ?? await FindAsync(path)
        ?? Serve(await files.FindEarlierAsync(path), Ok)
        ?? await ApplyRedirectsAsync(path, isForced: false)
        ?? await ListAsync(path)
        ?? Serve(rules.ErrorPage is { } page ? await files.FindAsync(page) : null, NotFound)
        ?? Serve(rules.FallsBackToIndex && (acceptsHtml || !NameOf(path).Contains('.')) ? await files.FindAsync(rules.Index) : null, Ok)
        ?? new WebsiteAnswer<TFile>(NotFound);

    private static bool IsFolder(string path) => path is "" or [.., '/'];

    private static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];

    private static WebsiteAnswer<TFile>? Serve(TFile? file, int status) => file is null ? null : new(status, file);

    /// <summary>The location is relative, so it works below any prefix.</summary>
    private static WebsiteAnswer<TFile> AddSlash(string path) => new(Found, Location: $"./{Uri.EscapeDataString(NameOf(path))}/");

    private async ValueTask<WebsiteAnswer<TFile>?> FindAsync(string path)
    {
        if (await FindPageAsync(path) is { } file)
            return Serve(file, Ok);
        return !IsFolder(path) && await files.FindAsync($"{path}/{rules.Index}") is not null ? AddSlash(path) : null;
    }

    private async ValueTask<TFile?> FindPageAsync(string path) => IsFolder(path)
        ? await files.FindAsync(path + rules.Index)
        : await files.FindAsync(path) ?? (rules.AddsHtml ? await files.FindAsync($"{path}.html") : null);

    private async ValueTask<WebsiteAnswer<TFile>?> ListAsync(string path)
    {
        if (!rules.ListsFolders || !await files.HasFolderAsync(IsFolder(path) ? path : $"{path}/"))
            return null;
        return IsFolder(path) ? new WebsiteAnswer<TFile>(Ok, IsListing: true) : AddSlash(path);
    }

    /// <summary>The first rule that matches counts. Only forced rules apply to a path that exists.</summary>
    private async ValueTask<WebsiteAnswer<TFile>?> ApplyRedirectsAsync(string path, bool isForced)
    {
        foreach (RedirectRule rule in rules.Redirects)
        {
            if ((isForced && !rule.IsForced) || rule.FindTarget(path) is not { } target)
                continue;
            if (rule.Status is >= 300 and < 400)
                return new WebsiteAnswer<TFile>(rule.Status, Location: target);

            string rewritten = Uri.UnescapeDataString(target.Split('?', '#')[0]).TrimStart('/');
            return Serve(await FindPageAsync(rewritten) ?? await files.FindAsync($"{rewritten}/{rules.Index}"), rule.Status);
        }

        return null;
    }
}

internal static class Redirects
{
    /// <summary>Passes the request's query on, unless the target has its own.</summary>
    public static string WithQuery(string location, HttpRequest request)
    {
        string query = request.QueryString.ToUriComponent();
        if (location.Contains('?', StringComparison.Ordinal) || !HeaderText.IsAsciiValue(query))
            return location;
        int fragment = location.IndexOf('#', StringComparison.Ordinal);
        return location.Insert(fragment < 0 ? location.Length : fragment, query);
    }
}

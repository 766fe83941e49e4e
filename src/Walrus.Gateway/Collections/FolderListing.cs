using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Reading;
using Walrus.Gateway.Payments;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Streams a folder's entries as JSON or HTML. Listings are not paginated, because tools that follow links would miss pages.
/// </summary>
internal sealed class FolderListing(ReadPayments payments)
{
    private const int EntriesPerFlush = 256;

    public static bool WantsJson(HttpRequest request) =>
        request.Headers.Accept.ToString().Contains(WalrusJson.MediaType, StringComparison.OrdinalIgnoreCase);

    public async Task SendAsync(HttpContext http, Manifest collection, string folder, string caching, IDisposable pass)
    {
        bool isJson = WantsJson(http.Request);
        bool isWanted = !HttpMethods.IsHead(http.Request.Method);
        // File names are content too, so a listing is charged for the manifest pages that it may read.
        long price = isWanted ? PageBytesOf(collection.Root, folder) : 0;
        using PaidRead paid = await payments.AdmitAsync(http.Request, price, http.RequestAborted);
        await using IAsyncEnumerator<FolderEntry> entries = collection.ListAsync(folder, http.RequestAborted).GetAsyncEnumerator();
        bool hasEntry = await entries.MoveNextAsync();

        http.Response.ContentType = isJson ? WalrusJson.MediaType : BrowserPages.MediaType;
        http.Response.Headers.CacheControl = caching;
        http.Response.Headers.XContentTypeOptions = "nosniff";
        if (!isWanted)
            return;

        paid.Count(() => price, new ServedTally());
        pass.Dispose();
        await http.Response.StartAsync(http.RequestAborted);
        PipeWriter body = http.Response.BodyWriter;
        Write(body, isJson ? $$"""{"path":"{{JsonEncodedText.Encode(folder)}}","entries":[""" : HtmlHead(http.Request, folder));
        for (long count = 0; hasEntry; hasEntry = await entries.MoveNextAsync())
        {
            if (isJson)
                WriteJson(body, entries.Current, isFirst: count == 0);
            else
                Write(body, HtmlRow(entries.Current));
            if (++count % EntriesPerFlush == 0 && (await body.FlushAsync(http.RequestAborted)).IsCompleted)
                return;
        }

        Write(body, isJson ? "]}" : $"</table>\n{BrowserPages.End}");
        await body.FlushAsync(http.RequestAborted);
    }

    private static long PageBytesOf(ManifestRoot root, string folder)
    {
        int first = Math.Max(root.FindPage(folder), 0);
        int last = folder.Length == 0 ? root.Pages.Length - 1 : root.FindPage($"{folder[..^1]}0");
        return root.Pages.Skip(first).Take(last - first + 1).Sum(static page => (long)page.Length);
    }

    private static void Write(PipeWriter body, string text) => Encoding.UTF8.GetBytes(text, body);

    private static void WriteJson(PipeWriter body, FolderEntry entry, bool isFirst)
    {
        if (!isFirst)
            body.Write(","u8);
        using Utf8JsonWriter json = new(body);
        string? type = entry.File is { } file ? ServedTypes.ByName(file) : null;
        ApiJson.Write(json, new ListingEntryBody(entry.Name, entry.File?.Size, type, entry.File?.Hash.ToString()));
    }

    /// <summary>
    /// Returns the start of the page. Only browsers get a link to the parent, because tools such as fsspec treat every link as an entry.
    /// </summary>
    private static string HtmlHead(HttpRequest request, string folder)
    {
        bool linksParent = folder.Length > 0 && request.IsNavigation();
        return $"""
            {BrowserPages.Begin($"Index of /{folder}")}
            <p class="label">Folder</p>
            <h1>/{WebUtility.HtmlEncode(folder)}</h1>
            {(linksParent ? "<p><a href=\"../\">← Parent folder</a></p>" : "")}
            <table>
            <tr><th align="left">Name<th align="right">Bytes

            """;
    }

    private static string HtmlRow(FolderEntry entry) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        <tr><td><a href="{UrlPath.EscapeLink(entry.Name)}">{WebUtility.HtmlEncode(entry.Name)}</a><td align="right">{entry.File?.Size}

        """);
}

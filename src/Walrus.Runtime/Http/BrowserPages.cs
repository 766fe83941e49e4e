using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Walrus.Runtime.Http;

/// <summary>Renders error pages and the layout of folder listings for browsers. The pages load no other resources.</summary>
internal static class BrowserPages
{
    public const string MediaType = "text/html; charset=utf-8";
    public const string End = "</main>\n<footer>Served by Walrus.Cloud</footer>\n";

    private const string Style = """
        :root { color-scheme: light dark; --ground: #f3f6fa; --card: #fff; --line: #dde4ee;
          --ink: #0e1b2e; --quiet: #4c5d77; --link: #0b5cad }
        @media (prefers-color-scheme: dark) { :root { --ground: #0a111d; --card: #111b2b; --line: #24334b;
          --ink: #e9eff8; --quiet: #a3b3cb; --link: #7dbcff } }
        body { max-width: 760px; margin: auto; padding: min(8vw, 72px) 16px; background: var(--ground); color: var(--ink);
          font: 16px/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
        main { padding: min(6vw, 40px); border: 1px solid var(--line); border-radius: 16px; background: var(--card) }
        h1 { margin: 4px 0 16px; font-size: 28px; line-height: 1.2; letter-spacing: -.02em }
        a { color: var(--link); text-decoration: none }
        a:hover { text-decoration: underline }
        .label, th, footer { margin: 0; color: var(--quiet); font-size: 14px; font-weight: 500 }
        footer { padding: 20px; text-align: center }
        samp { display: block; padding: 14px; border-radius: 8px; background: var(--ground); font-size: 14px }
        table { width: 100%; border-collapse: collapse }
        th { padding: 8px 0; white-space: nowrap }
        td { padding: 0; border-top: 1px solid var(--line) }
        td + td { padding-left: 16px; color: var(--quiet); font-variant-numeric: tabular-nums; white-space: nowrap }
        td a { display: block; padding: 10px 0 }
        td a[href$="/"] { font-weight: 650 }
        """;

    /// <summary>
    /// Whether a browser will show the response as a page. <c>Accept</c> alone is not enough, because Java's client also accepts HTML.
    /// Browsers send <c>Sec-Fetch-Mode</c> only to secure origins.
    /// </summary>
    public static bool IsNavigation(this HttpRequest request) =>
        request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase)
        && (request.Headers["Sec-Fetch-Mode"] == "navigate" || request.Headers.UpgradeInsecureRequests == "1");

    public static string Begin(string title) => $"""
        <!doctype html>
        <html lang="en">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>{WebUtility.HtmlEncode(title)}</title>
        <style>
        {Style}
        </style>
        <main>
        """;

    /// <summary>Sends an error as an HTML page, with the same message and reason that an API client would get.</summary>
    public static Task ErrorPageAsync(this HttpContext http, int code, string message, string? reason = null)
    {
        string title = ReasonPhrases.GetReasonPhrase(code);
        string label = reason is null ? $"Error {code}" : $"Error {code} · {reason}";
        string page = $"""
            {Begin($"{code} {title}")}
            <p class="label">{WebUtility.HtmlEncode(label)}</p>
            <h1>{title}</h1>
            <p>{AdviceFor(code)}</p>
            <samp>{WebUtility.HtmlEncode(message)}</samp>
            {End}
            """;
        // A cache must not serve this page to an API client.
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'";
        return http.SendAsync(code, MediaType, Encoding.UTF8.GetBytes(page));
    }

    private static string AdviceFor(int code) => code switch
    {
        StatusCodes.Status404NotFound => "Check the address. If it is right, the content has expired or was removed.",
        StatusCodes.Status451UnavailableForLegalReasons => "An operator has blocked this content.",
        StatusCodes.Status429TooManyRequests or >= 500 => "The server cannot serve this right now. Try again in a moment.",
        _ => "The server refused this request.",
    };
}

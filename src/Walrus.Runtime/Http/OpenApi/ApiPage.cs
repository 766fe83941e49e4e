using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Scalar.AspNetCore;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>
/// Serves an API's OpenAPI document at <c>GET /openapi/v1.json</c>, and an interactive reference page at <c>GET /v1/api</c>. The page loads
/// nothing from other servers and sends no telemetry.
/// </summary>
internal static class ApiPage
{
    private const string DocumentPath = "/openapi/v1.json";
    private const string PagePath = "/v1/api";
    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>The operation that returns the page.</summary>
    public static Operation Operation { get; } = new("GET", PagePath, "getApiPage", "This document as a page")
    {
        Answers = [new Answer(200, "HTML.", new Content("text/html", Schema.Text))],
    };

    /// <summary>Maps the routes of the document and the page. Both are generated on first request.</summary>
    public static void MapApiPage(this IEndpointRouteBuilder routes, Func<ApiDocument> describe)
    {
        Lazy<ApiDocument> document = new(describe);
        Lazy<byte[]> json = new(() => document.Value.ToUtf8()), page = new(() => Render(document.Value));
        routes.MapMethods(
            DocumentPath, Reading, (RequestDelegate)(http => http.SendAsync(StatusCodes.Status200OK, "application/json", json.Value)));
        routes.MapMethods(
            PagePath, Reading, (RequestDelegate)(http => http.SendAsync(StatusCodes.Status200OK, "text/html; charset=utf-8", page.Value)));
        // Scalar is mapped only to serve its script. Its own page starts with a redirect, which API clients do not expect.
        routes.MapScalarApiReference(PagePath, Configure);
    }

    private static byte[] Render(ApiDocument document) => Encoding.UTF8.GetBytes($$"""
        <!DOCTYPE html>
        <html lang="en">
        <head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>{{document.Title}}</title></head>
        <body>
        <noscript>{{ApiSummary.Render(document, DocumentPath)}}</noscript>
        <div id="api"></div>
        <script src="{{PagePath}}/scalar.js"></script>
        <script>
        Scalar.createApiReference('#api', {
          url: '{{DocumentPath}}', withDefaultFonts: false, telemetry: false,
          showDeveloperTools: 'never', hideClientButton: true, agent: { disabled: true }, mcp: { disabled: true },
        });
        </script>
        </body>
        </html>
        """);

    private static void Configure(ScalarOptions page)
    {
        page.OpenApiRoutePattern = DocumentPath;
        page.DefaultFonts = false;
        page.Telemetry = false;
        page.ShowDeveloperTools = DeveloperToolsVisibility.Never;
        page.HideClientButton = true;
        page.Agent = new ScalarAgentOptions { Disabled = true };
        page.Mcp = new ScalarMcpOptions { Disabled = true };
    }
}

/// <summary>Renders a document as plain HTML for clients without JavaScript, such as text browsers, <c>curl</c> and crawlers.</summary>
internal static class ApiSummary
{
    /// <summary>Renders all operations with their parameters and responses.</summary>
    public static string Render(ApiDocument document, string path)
    {
        StringBuilder page = new();
        page.Append(
            CultureInfo.InvariantCulture,
            $"<h1>{Encode(document.Title)}</h1><p>{Encode(document.Description)} The "
                + $"machine-readable document is <a href=\"{path}\">{path}</a>.</p>");
        foreach (ApiSection section in document.Sections)
        {
            page.Append(CultureInfo.InvariantCulture, $"<h2>{Encode(section.Name)}</h2><p>{Encode(section.Description)}</p>");
            foreach (Operation operation in section.Operations)
                Append(page, operation);
        }

        return page.ToString();
    }

    private static void Append(StringBuilder page, Operation operation)
    {
        page.Append(
            CultureInfo.InvariantCulture,
            $"<details><summary><code>{operation.Method} {Encode(operation.Path)}</code> {Encode(operation.Summary)}</summary>");
        if (!operation.Parameters.IsEmpty)
        {
            page.Append("<table><tr><th>parameter</th><th>in</th><th></th></tr>");
            foreach (Parameter parameter in operation.Parameters)
            {
                page.Append(CultureInfo.InvariantCulture, $"<tr><td><code>{Encode(parameter.Name)}</code></td><td>{parameter.Place}</td>");
                page.Append(CultureInfo.InvariantCulture, $"<td>{Encode(parameter.Description)}</td></tr>");
            }

            page.Append("</table>");
        }

        page.Append("<table><tr><th>answer</th><th></th></tr>");
        foreach (Answer answer in operation.Answers.OrderBy(static answer => answer.Status))
            page.Append(CultureInfo.InvariantCulture, $"<tr><td>{answer.Status}</td><td>{Encode(answer.Description)}</td></tr>");
        page.Append("</table></details>");
    }

    private static string Encode(string text) => HtmlEncoder.Default.Encode(text);
}

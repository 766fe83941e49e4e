using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;

namespace Walrus.OpenApi.Pages;

/// <summary>A document as plain HTML, for readers without scripts: text browsers, <c>curl</c>, search engines.</summary>
internal static class ApiSummary
{
    /// <summary>A list of all calls with their parameters and answers.</summary>
    public static string Render(ApiDocument document, string path)
    {
        StringBuilder page = new();
        page.Append(CultureInfo.InvariantCulture, $"<h1>{Encode(document.Title)}</h1><p>{Encode(document.Description)} The machine-readable document is <a href=\"{path}\">{path}</a>.</p>");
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
        page.Append(CultureInfo.InvariantCulture, $"<details><summary><code>{operation.Method} {Encode(operation.Path)}</code> {Encode(operation.Summary)}</summary>");
        if (!operation.Parameters.IsEmpty)
        {
            page.Append("<table><tr><th>parameter</th><th>in</th><th></th></tr>");
            foreach (Parameter parameter in operation.Parameters)
                page.Append(CultureInfo.InvariantCulture, $"<tr><td><code>{Encode(parameter.Name)}</code></td><td>{parameter.Place}</td><td>{Encode(parameter.Description)}</td></tr>");
            page.Append("</table>");
        }

        page.Append("<table><tr><th>answer</th><th></th></tr>");
        foreach (Answer answer in operation.Answers.OrderBy(static answer => answer.Status))
            page.Append(CultureInfo.InvariantCulture, $"<tr><td>{answer.Status}</td><td>{Encode(answer.Description)}</td></tr>");
        page.Append("</table></details>");
    }

    private static string Encode(string text) => HtmlEncoder.Default.Encode(text);
}

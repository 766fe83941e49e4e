using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>An API operation, with its request and all possible responses.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Path">The route pattern.</param>
/// <param name="Id">The name that code generators give the operation.</param>
/// <param name="Summary">A one-line description.</param>
internal sealed record Operation(string Method, string Path, string Id, string Summary)
{
    /// <summary>The path, query and header parameters.</summary>
    public ImmutableArray<Parameter> Parameters { get; init; } = [];

    /// <summary>The possible formats of the request body. Empty if the request has no body.</summary>
    public ImmutableArray<Content> Body { get; init; } = [];

    /// <summary>The possible responses.</summary>
    public ImmutableArray<Answer> Answers { get; init; } = [];

    /// <summary>Whether the operation is hidden from the reference page. Code generators still see it.</summary>
    public bool IsHidden { get; init; }

    /// <summary>
    /// Creates the <c>HEAD</c> variant, which has the same responses without bodies. It is hidden from the page, because it adds nothing
    /// there and its sample would make <c>curl</c> wait for a body.
    /// </summary>
    /// <param name="summary">A one-line description.</param>
    /// <param name="id">The name for code generators. By default, it is derived from this operation's id.</param>
    public Operation AsHead(string summary, string? id = null) =>
        this with
        {
            Method = "HEAD",
            Id = id ?? NameOfHead(),
            Summary = summary,
            IsHidden = true,
            Answers = [.. Answers.Select(static answer => answer with { Contents = [] })],
        };

    /// <summary>Derives <c>headStatus</c> from <c>getStatus</c>, and <c>headReadBlob</c> from <c>readBlob</c>.</summary>
    private string NameOfHead() =>
        Id.StartsWith("get", StringComparison.Ordinal) ? $"head{Id[3..]}" : $"head{char.ToUpperInvariant(Id[0])}{Id[1..]}";

    internal JsonObject ToJson(string section)
    {
        JsonObject json = new() { ["tags"] = new JsonArray(section), ["summary"] = Summary, ["operationId"] = Id };
        if (IsHidden)
            json["x-scalar-ignore"] = true;
        if (!Parameters.IsEmpty)
            json["parameters"] = new JsonArray([.. Parameters.Select(static parameter => parameter.ToJson())]);
        if (!Body.IsEmpty)
            json["requestBody"] = new JsonObject { ["required"] = true, ["content"] = Content.ToJson(Body) };
        json["responses"] = new JsonObject(Answers.OrderBy(static answer => answer.Status)
            .Select(static answer => KeyValuePair.Create<string, JsonNode?>($"{answer.Status}", answer.ToJson())));
        return json;
    }
}

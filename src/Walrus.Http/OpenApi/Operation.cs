using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Walrus.OpenApi;

/// <summary>One call: what is sent, and every answer to it.</summary>
/// <param name="Method">HTTP method.</param>
/// <param name="Path">Path, as the route is mapped.</param>
/// <param name="Id">Name that code generators give the call.</param>
/// <param name="Summary">What it does, in a line.</param>
public sealed record Operation(string Method, string Path, string Id, string Summary)
{
    /// <summary>Parts of the path, the query and the headers.</summary>
    public ImmutableArray<Parameter> Parameters { get; init; } = [];

    /// <summary>Forms that the body may have; none: the call has no body.</summary>
    public ImmutableArray<Content> Body { get; init; } = [];

    /// <summary>The possible answers.</summary>
    public ImmutableArray<Answer> Answers { get; init; } = [];

    /// <summary>Whether it is for code generators alone: the page does not show it.</summary>
    public bool IsHidden { get; init; }

    /// <summary>
    /// The same call with <c>HEAD</c>: equal answers without their bodies. The page says nothing new about it, and its sample would have
    /// <c>curl</c> wait for a body.
    /// </summary>
    /// <param name="summary">What it does, in a line.</param>
    /// <param name="id">Name that code generators give it; made from this call's if none is given.</param>
    public Operation AsHead(string summary, string? id = null) =>
        this with
        {
            Method = "HEAD",
            Id = id ?? NameOfHead(),
            Summary = summary,
            IsHidden = true,
            Answers = [.. Answers.Select(static answer => answer with { Contents = [] })],
        };

    /// <summary><c>headStatus</c> for <c>getStatus</c>, <c>headReadBlob</c> for <c>readBlob</c>.</summary>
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

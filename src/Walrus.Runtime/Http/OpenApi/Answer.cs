using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>A possible response to an operation.</summary>
/// <param name="Status">The HTTP status code.</param>
/// <param name="Description">When the server sends this response.</param>
/// <param name="Contents">The possible formats of the body. Empty if the response has no body.</param>
internal sealed record Answer(int Status, string Description, params ImmutableArray<Content> Contents)
{
    /// <summary>The response headers that clients use.</summary>
    public ImmutableArray<AnswerHeader> Headers { get; init; } = [];

    /// <summary>Merges two lists of responses. For the same status, <paramref name="own"/> overrides <paramref name="common"/>.</summary>
    public static ImmutableArray<Answer> Join(IEnumerable<Answer> common, params ReadOnlySpan<Answer> own) =>
        [.. own.ToArray().UnionBy(common, static answer => answer.Status)];

    internal JsonObject ToJson()
    {
        JsonObject json = new() { ["description"] = Description };
        if (!Contents.IsEmpty)
            json["content"] = Content.ToJson(Contents);
        if (!Headers.IsEmpty)
            json["headers"] =
                new JsonObject(Headers.Select(static header => KeyValuePair.Create<string, JsonNode?>(header.Name, header.ToJson())));
        return json;
    }
}

using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Walrus.OpenApi;

/// <summary>An answer to a call.</summary>
/// <param name="Status">HTTP status.</param>
/// <param name="Description">When it is given.</param>
/// <param name="Contents">Forms that its body may have; none: it has no body.</param>
public sealed record Answer(int Status, string Description, params ImmutableArray<Content> Contents)
{
    /// <summary>Headers that clients use.</summary>
    public ImmutableArray<AnswerHeader> Headers { get; init; } = [];

    /// <summary>All of <paramref name="own"/>, and those of <paramref name="common"/> that have another status.</summary>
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

using System.Text.Json.Nodes;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>The media type and schema of a request or response body.</summary>
/// <param name="MediaType">The media type.</param>
/// <param name="Schema">The schema of the body.</param>
internal sealed record Content(string MediaType, Schema Schema)
{
    /// <summary>Human-readable plain text.</summary>
    public static Content Text { get; } = new("text/plain", Schema.Text);

    /// <summary>Raw bytes.</summary>
    public static Content Bytes { get; } = new("application/octet-stream", Schema.Bytes);

    /// <summary>Bytes of any media type, either the requested type or the stored type.</summary>
    public static Content Anything { get; } = new("*/*", Schema.Bytes);

    /// <summary>The JSON error envelope.</summary>
    public static Content Error { get; } = Json("Error");

    /// <summary>Describes a JSON body with one of the document's named schemas.</summary>
    public static Content Json(string schema) => Json(Schema.Of(schema));

    /// <summary>Describes a JSON body with the given schema.</summary>
    public static Content Json(Schema schema) => new("application/json", schema);

    internal static JsonObject ToJson(IEnumerable<Content> contents) =>
        new(contents.Select(static content =>
            KeyValuePair.Create<string, JsonNode?>(content.MediaType, new JsonObject { ["schema"] = content.Schema.ToJson() })));
}

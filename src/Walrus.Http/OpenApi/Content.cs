using System.Text.Json.Nodes;

namespace Walrus.OpenApi;

/// <summary>A body: its media type and its form.</summary>
/// <param name="MediaType">The media type.</param>
/// <param name="Schema">The form.</param>
public sealed record Content(string MediaType, Schema Schema)
{
    /// <summary>Human-readable plain text.</summary>
    public static Content Text { get; } = new("text/plain", Schema.Text);

    /// <summary>Bytes as they are.</summary>
    public static Content Bytes { get; } = new("application/octet-stream", Schema.Bytes);

    /// <summary>Bytes of whatever media type was asked for, or stored with them.</summary>
    public static Content Anything { get; } = new("*/*", Schema.Bytes);

    /// <summary>The envelope of errors.</summary>
    public static Content Error { get; } = Json("Error");

    /// <summary>JSON of a schema that the document has.</summary>
    public static Content Json(string schema) => Json(Schema.Of(schema));

    /// <summary>JSON.</summary>
    public static Content Json(Schema schema) => new("application/json", schema);

    internal static JsonObject ToJson(IEnumerable<Content> contents) =>
        new(contents.Select(static content =>
            KeyValuePair.Create<string, JsonNode?>(content.MediaType, new JsonObject { ["schema"] = content.Schema.ToJson() })));
}

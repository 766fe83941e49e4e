using System.Collections.Immutable;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>Describes an HTTP API as an OpenAPI document, for code generators and for the API reference page.</summary>
/// <remarks>
/// Microsoft.AspNetCore.OpenApi does not fit. It reads the parameters of handlers, but ours parse the request themselves, in order to
/// refuse unknown and repeated parameters. Its build step also starts the application, which here is a network. Because a description is
/// separate from its handler, tests compare the documents with the routes and with every response.
/// </remarks>
/// <param name="Title">The name of the API.</param>
/// <param name="Description">The purpose of the API, in a few sentences.</param>
/// <param name="Sections">The operations, grouped by subject.</param>
/// <param name="Schemas">The schemas that the operations refer to, in addition to those that all APIs share.</param>
internal sealed record ApiDocument(string Title, string Description, ImmutableArray<ApiSection> Sections, JsonObject Schemas)
{
    private const string OpenApiVersion = "3.1.0";
    private const string InterfaceVersion = "1";

    private static readonly JsonSerializerOptions Readable =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Reads an API's schemas from the <c>schemas.json</c> resource of its assembly.</summary>
    public static JsonObject ReadSchemas(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        using Stream stream = assembly.GetManifestResourceStream("schemas.json")
            ?? throw new ArgumentException($"{assembly} has no schemas.json.", nameof(assembly));
        return JsonNode.Parse(stream)!.AsObject();
    }

    /// <summary>Serializes the document as UTF-8 JSON.</summary>
    public byte[] ToUtf8() => JsonSerializer.SerializeToUtf8Bytes(ToJson(), Readable);

    private JsonObject ToJson() => new()
    {
        ["openapi"] = OpenApiVersion,
        ["info"] = new JsonObject { ["title"] = Title, ["version"] = InterfaceVersion, ["description"] = Description },
        ["servers"] = new JsonArray(new JsonObject { ["url"] = "/" }),
        ["tags"] = new JsonArray(
            [.. Sections.Select(static section => new JsonObject { ["name"] = section.Name, ["description"] = section.Description })]),
        ["paths"] = Paths(),
        ["components"] = new JsonObject
        {
            ["schemas"] = new JsonObject(ReadSchemas(typeof(ApiDocument).Assembly).Concat(Schemas)
                .Select(static schema => KeyValuePair.Create(schema.Key, schema.Value?.DeepClone()))),
        },
    };

    private JsonObject Paths() => new(Sections
        .SelectMany(static section =>
            section.Operations.Select(operation => (operation.Path, operation.Method, Json: operation.ToJson(section.Name))))
        .GroupBy(static operation => operation.Path)
        .Select(static path => KeyValuePair.Create<string, JsonNode?>(
            path.Key,
            new JsonObject(path.Select(
                static operation => KeyValuePair.Create<string, JsonNode?>(operation.Method.ToLowerInvariant(), operation.Json))))));
}

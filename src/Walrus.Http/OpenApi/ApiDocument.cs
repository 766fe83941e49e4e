using System.Collections.Immutable;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Walrus.OpenApi;

/// <summary>An HTTP interface as an OpenAPI document, for code generators and for the page that people read.</summary>
/// <param name="Title">Its name.</param>
/// <param name="Description">What it is for, in a few sentences.</param>
/// <param name="Sections">Its calls, by subject.</param>
/// <param name="Schemas">Schemas that the calls refer to, beside those that every interface has.</param>
public sealed record ApiDocument(string Title, string Description, ImmutableArray<ApiSection> Sections, JsonObject Schemas)
{
    private const string OpenApiVersion = "3.1.0";
    private const string InterfaceVersion = "1";

    private static readonly JsonSerializerOptions Readable =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Reads the schemas of an interface, which are a resource of its assembly called <c>schemas.json</c>.</summary>
    public static JsonObject ReadSchemas(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        using Stream stream = assembly.GetManifestResourceStream("schemas.json")
            ?? throw new ArgumentException($"{assembly} has no schemas.json.", nameof(assembly));
        return JsonNode.Parse(stream)!.AsObject();
    }

    /// <summary>The document in UTF-8.</summary>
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

using System.Text.Json.Nodes;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>A path, query or header parameter.</summary>
/// <param name="Place">The location: <c>path</c>, <c>query</c> or <c>header</c>.</param>
/// <param name="Name">The parameter name.</param>
/// <param name="Description">The meaning of the parameter.</param>
/// <param name="Schema">The schema of the value.</param>
/// <param name="Example">An example value.</param>
/// <param name="IsRequired">Whether the parameter is required.</param>
internal sealed record Parameter(
    string Place, string Name, string Description, Schema Schema, JsonNode? Example = null, bool IsRequired = false)
{
    // Tells the page to omit the example from sample requests, which would otherwise use every option at once.
    private const string LeftOut = "x-disabled";

    /// <summary>Creates a path parameter.</summary>
    public static Parameter InPath(string name, string description, JsonNode example, Schema? schema = null) =>
        new("path", name, description, schema ?? Schema.Text, example, IsRequired: true);

    /// <summary>Creates a query parameter.</summary>
    public static Parameter Query(string name, string description, Schema? schema = null, JsonNode? example = null) =>
        new("query", name, description, schema ?? Schema.Text, example);

    /// <summary>Creates a header parameter.</summary>
    public static Parameter Header(string name, string description, JsonNode? example = null) =>
        new("header", name, description, Schema.Text, example);

    /// <summary>Whether sample requests include the parameter even though it is optional.</summary>
    public bool IsUsual { get; init; }

    /// <summary>Returns a copy that is required.</summary>
    public Parameter Required() => this with { IsRequired = true };

    /// <summary>Returns a copy that sample requests include.</summary>
    public Parameter Usual() => this with { IsUsual = true };

    internal JsonObject ToJson()
    {
        JsonNode schema = Schema.ToJson();
        JsonObject json =
            new() { ["name"] = Name, ["in"] = Place, ["required"] = IsRequired, ["description"] = Description, ["schema"] = schema };
        if ((Example ?? schema["default"])?.DeepClone() is { } value)
            json["examples"] = new JsonObject
            {
                ["example"] = IsRequired || IsUsual
                    ? new JsonObject { ["value"] = value }
                    : new JsonObject { ["value"] = value, [LeftOut] = true },
            };
        return json;
    }
}

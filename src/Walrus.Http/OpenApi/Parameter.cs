using System.Text.Json.Nodes;

namespace Walrus.OpenApi;

/// <summary>A part of a path, a query or the headers.</summary>
/// <param name="Place">Its location: <c>path</c>, <c>query</c> or <c>header</c>.</param>
/// <param name="Name">Its name.</param>
/// <param name="Description">What it means.</param>
/// <param name="Schema">Its form.</param>
/// <param name="Example">A value, as one would send it.</param>
/// <param name="IsRequired">Whether the call fails without it.</param>
public sealed record Parameter(
    string Place, string Name, string Description, Schema Schema, JsonNode? Example = null, bool IsRequired = false)
{
    // Tells the page not to put the example into sample calls, which would ask for everything at once.
    private const string LeftOut = "x-disabled";

    /// <summary>A segment of the path.</summary>
    public static Parameter InPath(string name, string description, JsonNode example, Schema? schema = null) =>
        new("path", name, description, schema ?? Schema.Text, example, IsRequired: true);

    /// <summary>A parameter of the query.</summary>
    public static Parameter Query(string name, string description, Schema? schema = null, JsonNode? example = null) =>
        new("query", name, description, schema ?? Schema.Text, example);

    /// <summary>A header.</summary>
    public static Parameter Header(string name, string description, JsonNode? example = null) =>
        new("header", name, description, Schema.Text, example);

    /// <summary>Whether sample calls have it although the call works without it.</summary>
    public bool IsUsual { get; init; }

    /// <summary>The same, and the call fails without it.</summary>
    public Parameter Required() => this with { IsRequired = true };

    /// <summary>The same, and sample calls have it.</summary>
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

using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>A JSON Schema that describes a value.</summary>
/// <param name="Json">The schema.</param>
internal sealed record Schema([StringSyntax(StringSyntaxAttribute.Json)] string Json)
{
    /// <summary>Any string.</summary>
    public static Schema Text { get; } = new("""{"type":"string"}""");

    /// <summary>Raw bytes.</summary>
    public static Schema Bytes { get; } = new("""{"type":"string","format":"binary"}""");

    /// <summary>A Boolean that defaults to false.</summary>
    public static Schema Flag { get; } = new("""{"type":"boolean","default":false}""");

    /// <summary>A non-negative integer.</summary>
    public static Schema Number { get; } = new("""{"type":"integer","format":"int64","minimum":0}""");

    /// <summary>Creates a reference to one of the document's schemas.</summary>
    public static Schema Of(string name) => new($$"""{"$ref":"#/components/schemas/{{name}}"}""");

    /// <summary>Creates a schema that matches one of several named schemas.</summary>
    public static Schema AnyOf(params string[] names) =>
        new($$"""{"oneOf":[{{string.Join(',', names.Select(static name => Of(name).Json))}}]}""");

    internal JsonNode ToJson() => JsonNode.Parse(Json)!;
}

using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace Walrus.OpenApi;

/// <summary>The form of a value, as JSON Schema.</summary>
/// <param name="Json">The schema.</param>
public sealed record Schema([StringSyntax(StringSyntaxAttribute.Json)] string Json)
{
    /// <summary>Any text.</summary>
    public static Schema Text { get; } = new("""{"type":"string"}""");

    /// <summary>Bytes as they are.</summary>
    public static Schema Bytes { get; } = new("""{"type":"string","format":"binary"}""");

    /// <summary>True or false; false when it is left out.</summary>
    public static Schema Flag { get; } = new("""{"type":"boolean","default":false}""");

    /// <summary>A whole number from 0 on.</summary>
    public static Schema Number { get; } = new("""{"type":"integer","format":"int64","minimum":0}""");

    /// <summary>One of the document's schemas.</summary>
    public static Schema Of(string name) => new($$"""{"$ref":"#/components/schemas/{{name}}"}""");

    /// <summary>One of several schemas of the document.</summary>
    public static Schema AnyOf(params string[] names) =>
        new($$"""{"oneOf":[{{string.Join(',', names.Select(static name => Of(name).Json))}}]}""");

    internal JsonNode ToJson() => JsonNode.Parse(Json)!;
}

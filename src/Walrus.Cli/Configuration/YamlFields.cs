using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Walrus.Cli.Configuration;

/// <summary>Helpers that read YAML nodes and report the location of unexpected values.</summary>
internal static class YamlFields
{
    private static readonly string[] Nulls = ["", "~", "null", "Null", "NULL"];

    /// <summary>The value of a field, or null if it has none.</summary>
    public static YamlNode? Find(this YamlMappingNode fields, string name) =>
        fields.Children.TryGetValue(new YamlScalarNode(name), out YamlNode? value) && !IsNull(value) ? value : null;

    /// <exception cref="YamlException">The node is not a mapping. The other conversion methods throw in the same way.</exception>
    public static YamlMappingNode AsFields(this YamlNode node, string name) =>
        node as YamlMappingNode ?? throw Unexpected(node, name, "fields with names");

    public static YamlSequenceNode AsList(this YamlNode node, string name) =>
        node as YamlSequenceNode ?? throw Unexpected(node, name, "a list");

    public static string AsText(this YamlNode node, string name) =>
        (node as YamlScalarNode)?.Value ?? throw Unexpected(node, name, "a text");

    private static bool IsNull(YamlNode node) => node is YamlScalarNode { Style: ScalarStyle.Plain } scalar && Nulls.Contains(scalar.Value);

    private static YamlException Unexpected(YamlNode node, string name, string expected) =>
        new(node.Start, node.End, $"expected {expected} for {name}");
}

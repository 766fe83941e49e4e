using System.ComponentModel;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>Derives JSON Schemas from the metadata that records are serialized with; see <see cref="ApiJson"/>.</summary>
/// <param name="named">Records that get their own schema, named without the suffix <c>Body</c>. Others are inlined.</param>
internal sealed class BodySchemas(JsonSerializerOptions options, params Type[] named)
{
    private static readonly Dictionary<Type, Schema> Values = new()
    {
        [typeof(string)] = Schema.Text,
        [typeof(bool)] = new("""{"type":"boolean"}"""),
        [typeof(double)] = new("""{"type":"number"}"""),
        [typeof(byte)] = new("""{"type":"integer","minimum":0,"maximum":255}"""),
        [typeof(byte[])] = new("""{"type":"string","contentEncoding":"base64"}"""),
        [typeof(Bytes32)] = new("""{"type":"string","pattern":"^[0-9a-f]{64}$"}"""),
        [typeof(ReadOnlyMemory<byte>)] = new("""{"type":"string","pattern":"^([0-9a-f]{2})*$"}"""),
        [typeof(JsonElement)] = new("{}"),
        [typeof(Amount)] = Schema.Of("Amount"),
        [typeof(BlobId)] = Schema.Of("BlobId"),
        [typeof(ObjectId)] = Schema.Of("ObjectId"),
        [typeof(Address)] = Schema.Of("ObjectId"),
    };

    /// <summary>
    /// Adds the named schemas, preserving any keywords, such as examples, that <paramref name="schemas"/> already has for them.
    /// </summary>
    public JsonObject AddTo(JsonObject schemas)
    {
        foreach (Type type in named)
            schemas[NameOf(type)] = Merge(Describe(type), schemas[NameOf(type)]?.ToJsonString());
        return schemas;
    }

    private static string NameOf(Type type) => type.Name.Replace("Body", "", StringComparison.Ordinal);

    private JsonObject Of(Type type) =>
        (named.Contains(type) ? Schema.Of(NameOf(type)) : Values.GetValueOrDefault(type))?.ToJson().AsObject() ?? Describe(type);

    private JsonObject Describe(Type type)
    {
        JsonObject schema = options.GetTypeInfo(type) switch
        {
            _ when type.IsPrimitive || type == typeof(ShardIndex) => new() { ["type"] = "integer", ["minimum"] = 0 },
            { Kind: JsonTypeInfoKind.Enumerable } list => new() { ["type"] = "array", ["items"] = Of(list.ElementType!) },
            { Kind: JsonTypeInfoKind.Dictionary } map => new() { ["type"] = "object", ["additionalProperties"] = Of(map.ElementType!) },
            { PolymorphismOptions: { } family } => OneOf(family.DerivedTypes.Select(kind =>
                WithLabel(family.TypeDiscriminatorPropertyName, (string)kind.TypeDiscriminator!, Describe(kind.DerivedType)))),
            var info when type.GetCustomAttribute<UnionAttribute>() is { } union => OneOf(info.Properties
                .Select(member => OfMembers([member], [member]))
                .Prepend(union.OrText is { } text ? new JsonObject { ["const"] = text } : null)),
            { Kind: JsonTypeInfoKind.Object } info =>
                OfMembers(info.Properties, info.Properties.Where(static member => member.ShouldSerialize is null)),
            _ => throw new NotSupportedException($"{type} has a converter, but no schema."),
        };
        return Merge(schema, type.GetCustomAttribute<KeywordsAttribute>()?.Json);
    }

    /// <summary>Adds the type discriminator property to the schema of a derived type.</summary>
    public static JsonObject WithLabel(string label, string value, JsonObject schema)
    {
        schema["required"]!.AsArray().Insert(0, label);
        schema["properties"]!.AsObject().Insert(0, label, new JsonObject { ["const"] = value });
        return schema;
    }

    private JsonObject OfMembers(IEnumerable<JsonPropertyInfo> all, IEnumerable<JsonPropertyInfo> required) => new()
    {
        ["type"] = "object",
        ["required"] = new JsonArray([.. required.Select(static member => JsonValue.Create(member.Name))]),
        ["properties"] = new JsonObject(all.Select(member => KeyValuePair.Create<string, JsonNode?>(member.Name, OfMember(member)))),
    };

    private JsonObject OfMember(JsonPropertyInfo member)
    {
        JsonObject schema =
            Merge(Of(Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType), member.Attribute<KeywordsAttribute>()?.Json);
        if (member is { IsGetNullable: true, ShouldSerialize: null } && member.Attribute<AlwaysSentAttribute>() is null)
        {
            if (schema["type"] is { } type)
                schema["type"] = new JsonArray(type.DeepClone(), "null");
            else
                schema = new JsonObject { ["anyOf"] = new JsonArray(schema, new JsonObject { ["type"] = "null" }) };
        }

        if (member.Attribute<DescriptionAttribute>() is { } note)
            schema["description"] = note.Description;
        return schema;
    }

    private static JsonObject OneOf(IEnumerable<JsonObject?> cases) => new() { ["oneOf"] = new JsonArray([.. cases.OfType<JsonObject>()]) };

    /// <summary>Merges keywords into a schema, overwriting those with the same name. A reference replaces the whole schema.</summary>
    private static JsonObject Merge(JsonObject schema, string? keywords)
    {
        JsonObject added = JsonNode.Parse(keywords ?? "{}")!.AsObject();
        foreach ((string name, JsonNode? value) in added)
            schema[name] = value?.DeepClone();
        return added.ContainsKey("$ref") ? added : schema;
    }
}

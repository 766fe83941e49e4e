using System.Collections;
using System.Reflection;
using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Gateway.LedgerApi;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Generates JSON schemas for all of the ledger's events, commands and objects from their record types.</summary>
internal static class LedgerSchemas
{
    // These types have dedicated JSON records, from which their schemas are generated.
    private static readonly Type[] Described = [typeof(StorageReservation), typeof(BlobObject), typeof(SharedBlob)];

    public static IEnumerable<KeyValuePair<string, JsonNode?>> Create() =>
    [
        .. Family("Event", "kind", RecordSchema.KindsOf(typeof(EventBody)), OfEvent),
        .. Family("Command", "kind", RecordSchema.KindsOf(typeof(Command)), static command =>
            BodySchemas.WithLabel("kind", command.Name, RecordSchema.Of(command))),
        .. Family("LedgerObject", "type", [.. RecordSchema.KindsOf(typeof(LedgerObject)), typeof(StorageNode)], static item =>
            BodySchemas.WithLabel("type", LedgerJson.TypeOf(item), RecordSchema.Of(item))),
    ];

    /// <summary>Creates a schema for each kind, and a union schema that uses <paramref name="label"/> as its discriminator.</summary>
    private static IEnumerable<KeyValuePair<string, JsonNode?>> Family(
        string name, string label, IEnumerable<Type> kinds, Func<Type, JsonObject> describe)
    {
        yield return new(name, new JsonObject
        {
            ["oneOf"] = new JsonArray([.. kinds.Select(static kind => RecordSchema.Reference(kind.Name))]),
            ["discriminator"] = new JsonObject { ["propertyName"] = label },
        });
        foreach (Type kind in kinds.Except(Described))
            yield return new(kind.Name, describe(kind));
    }

    private static JsonObject OfEvent(Type kind) => RecordSchema.Object(
    [
        new("position", RecordSchema.Number()),
        new("height", RecordSchema.Number()),
        new("txIndex", new JsonObject { ["type"] = new JsonArray("integer", "null"), ["minimum"] = 0 }),
        new("eventSeq", RecordSchema.Number()),
        new("kind", new JsonObject { ["const"] = kind.Name }),
        new("fields", RecordSchema.Of(kind)),
    ]);
}

/// <summary>Generates the JSON Schema for ledger records as <see cref="RecordJson"/> writes them.</summary>
internal static class RecordSchema
{
    private const string HexDigits = "^0x[0-9a-f]{64}$";

    /// <summary>Returns an object schema with the fields of a record.</summary>
    public static JsonObject Of(Type record)
    {
        NullabilityInfoContext nullability = new();
        return Object(RecordJson.FieldsOf(record)
            .Select(field => KeyValuePair.Create<string, JsonNode?>(field.Name, OfField(field.Property, nullability))));
    }

    /// <summary>Returns an object schema in which all the given fields are required.</summary>
    public static JsonObject Object(IEnumerable<KeyValuePair<string, JsonNode?>> fields)
    {
        JsonObject properties = new(fields);
        return new JsonObject
        {
            ["type"] = "object",
            ["required"] = new JsonArray([.. properties.Select(static field => JsonValue.Create(field.Key))]),
            ["properties"] = properties,
        };
    }

    /// <summary>Returns a reference to one of the document's schemas.</summary>
    public static JsonObject Reference(string name) => new() { ["$ref"] = $"#/components/schemas/{name}" };

    /// <summary>Returns the schema of a non-negative integer.</summary>
    public static JsonObject Number() => new() { ["type"] = "integer", ["minimum"] = 0 };

    private static JsonObject OfField(PropertyInfo property, NullabilityInfoContext nullability) =>
        nullability.Create(property).ReadState == NullabilityState.Nullable
            ? new JsonObject
            {
                ["anyOf"] = new JsonArray(
                    OfValue(Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType),
                    new JsonObject { ["type"] = "null" }),
            }
            : OfValue(property.PropertyType);

    private static JsonObject OfValue(Type type) => Type.GetTypeCode(type) switch
    {
        // The ledger may contain enum values from a later release, which are written as numbers.
        _ when type.IsEnum => new JsonObject
        {
            ["type"] = "string",
            ["examples"] = new JsonArray([.. Enum.GetNames(type).Select(static name => JsonValue.Create(name))]),
        },
        TypeCode.Boolean => new JsonObject { ["type"] = "boolean" },
        TypeCode.String => Text(),
        TypeCode.UInt64 => Reference("Amount"),
        TypeCode.Byte or TypeCode.UInt16 or TypeCode.UInt32 or TypeCode.Int32 => Number(),
        _ => OfIdentifier(type) ?? OfOther(type),
    };

    private static JsonObject? OfIdentifier(Type type) => type switch
    {
        _ when type == typeof(Epoch) || type == typeof(ShardIndex) => Number(),
        _ when type == typeof(Bytes32) => new JsonObject { ["type"] = "string", ["pattern"] = HexDigits },
        _ when type == typeof(ObjectId) || type == typeof(Address) => Reference("ObjectId"),
        _ when type == typeof(BlobId) => Reference("BlobId"),
        _ when type == typeof(TransactionDigest) || type == typeof(ObjectArgument) || type.Namespace == typeof(BlsPublicKey).Namespace =>
            Text(),
        _ when type == typeof(ReadOnlyMemory<byte>) => Base64(),
        _ => null,
    };

    private static JsonObject OfOther(Type type)
    {
        if (type == typeof(Certificate))
            return Object([new("signature", Base64()), new("signers", Base64()), new("message", Base64())]);
        if (type == typeof(BlobAttributes))
            return new JsonObject { ["type"] = "object", ["additionalProperties"] = Text() };
        if (type.IsAssignableTo(typeof(IEnumerable)))
            return new JsonObject { ["type"] = "array", ["items"] = OfValue(type.GenericTypeArguments[0]) };
        return type.IsAbstract ? new JsonObject { ["anyOf"] = new JsonArray([.. KindsOf(type).Select(Of)]) } : Of(type);
    }

    /// <summary>Returns the concrete types of a closed hierarchy, ordered by name.</summary>
    public static IEnumerable<Type> KindsOf(Type family) =>
        family.Assembly.GetTypes().Where(type => type.IsSubclassOf(family) && !type.IsAbstract)
            .OrderBy(static type => type.Name, StringComparer.Ordinal);

    private static JsonObject Text() => new() { ["type"] = "string" };

    private static JsonObject Base64() => new() { ["type"] = "string", ["contentEncoding"] = "base64" };
}

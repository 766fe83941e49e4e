using System.Text.Json.Nodes;
using Walrus.Gateway.LedgerApi;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Objects;
using Walrus.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Schemas of what the ledger holds, made from its records: every event, command and object there is.</summary>
internal static class LedgerSchemas
{
    // These have records of their own for their JSON, and their schemas follow from those.
    private static readonly Type[] Described = [typeof(StorageReservation), typeof(BlobObject), typeof(SharedBlob)];

    public static IEnumerable<KeyValuePair<string, JsonNode?>> Create() =>
    [
        .. Family("Event", "kind", RecordSchema.KindsOf(typeof(EventBody)), OfEvent),
        .. Family("Command", "kind", RecordSchema.KindsOf(typeof(Command)), static command => BodySchemas.WithLabel("kind", command.Name, RecordSchema.Of(command))),
        .. Family("LedgerObject", "type", [.. RecordSchema.KindsOf(typeof(LedgerObject)), typeof(StorageNode)], static item => BodySchemas.WithLabel("type", LedgerJson.TypeOf(item), RecordSchema.Of(item))),
    ];

    /// <summary>A schema for each kind, and one that is any of them and tells them apart by <paramref name="label"/>.</summary>
    private static IEnumerable<KeyValuePair<string, JsonNode?>> Family(string name, string label, IEnumerable<Type> kinds, Func<Type, JsonObject> describe)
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

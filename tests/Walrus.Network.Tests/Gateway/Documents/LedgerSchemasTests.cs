using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Client.Json;
using Walrus.Gateway.Documents;
using Walrus.Gateway.LedgerApi;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Gateway.Documents;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Gateway.Documents;

/// <summary>Checks that the ledger API's JSON for random values of every record type matches the documented schema.</summary>
public sealed class LedgerSchemasTests
{
    private const int ValuesOfEachKind = 10;

    private readonly ApiContract _contract = new(GatewayDocument.Create());

    [Fact]
    public void Commands_match_their_schemas() => Check<Command>(static (json, command) => ApiJson.Write(json, LedgerJson.Of(command)));

    [Fact, Scenario]
    public void Events_match_their_schemas() =>
        Check<EventBody>(static (json, body) => ApiJson.Write(json, LedgerJson.Of(new LedgerEvent(1, 2, 3, 4, body))));

    [Theory]
    [InlineData("""{"pair":1}""")]
    [InlineData("""{"command":"DeleteBlob","blob":"0x1"}""")]
    [InlineData("""{"kind":"DeleteBlob","blob":"0x1","more":1}""")]
    public void An_invalid_command_fails_schema_validation(string value) =>
        Assert.NotEmpty(_contract.Faults(new JsonObject { ["$ref"] = "#/components/schemas/Command" }, JsonNode.Parse(value)));

    private void Check<T>(Action<Utf8JsonWriter, T> write)
    {
        Type[] kinds = [.. RandomRecords.KindsOf<T>()];
        Assert.NotEmpty(kinds);
        foreach (Type kind in kinds)
        {
            RandomRecords random = new(seed: 1);
            JsonObject schema = new() { ["$ref"] = $"#/components/schemas/{kind.Name}" };
            for (int i = 0; i < ValuesOfEachKind; i++)
            {
                using MemoryStream bytes = new();
                using (Utf8JsonWriter json = new(bytes))
                    write(json, (T)random.Make(kind));
                JsonNode written = JsonNode.Parse(bytes.ToArray())!;
                string[] faults = [.. _contract.Faults(schema, written)];
                Assert.True(faults.Length == 0, $"{kind.Name}: {string.Join("; ", faults)}\n{written}");
            }
        }
    }
}

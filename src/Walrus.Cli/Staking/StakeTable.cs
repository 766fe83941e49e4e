using System.Globalization;
using System.Text.Json;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;

namespace Walrus.Cli.Staking;

/// <summary>Reports stakes as the ledger's objects describe them, without earnings.</summary>
internal static class StakeTable
{
    public static async Task<IReport> CreateAsync(LedgerClient ledger, List<JsonElement> stakes, CancellationToken cancellationToken)
    {
        Dictionary<string, string> names = (await ShardMarket.ReadAsync(ledger, cancellationToken)).Nodes
            .ToDictionary(static node => $"{node.Id}", static node => node.Name);
        return new Report(output => WriteText(output, stakes, names), json =>
        {
            json.WriteStartArray();
            foreach (JsonElement stake in stakes)
                stake.WriteTo(json);
            json.WriteEndArray();
        });
    }

    private static bool IsLeaving(JsonElement stake) => Text(stake, "withdrawEpoch").Length > 0;

    private static void WriteText(TextWriter output, List<JsonElement> stakes, Dictionary<string, string> names)
    {
        if (stakes.Count == 0)
            return;
        TextTable table = new("STAKE", "AMOUNT", "COUNTS FROM", "LEAVES AT", "NODE");
        foreach (JsonElement stake in stakes)
        {
            table.Add(
                Text(stake, "id"), HumanText.Wal(ulong.Parse(Text(stake, "principal"), CultureInfo.InvariantCulture)),
                $"epoch {Text(stake, "activationEpoch")}", IsLeaving(stake) ? $"epoch {Text(stake, "withdrawEpoch")}" : "",
                names.GetValueOrDefault(Text(stake, "node"), Text(stake, "node")));
        }

        table.WriteTo(output);
    }

    private static string Text(JsonElement stake, string name) => stake.TryGetProperty(name, out JsonElement value) ? value.ToString() : "";
}

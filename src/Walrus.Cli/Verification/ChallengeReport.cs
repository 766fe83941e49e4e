using System.Text.Json;
using Walrus.Cli.Output;
using Walrus.Client.Auditing;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Verification;

/// <summary>The result of a challenge audit: a summary, then a line for each shard.</summary>
internal sealed class ChallengeReport(ChallengeAuditReport report) : IReport
{
    private readonly FieldReport _summary = new FieldReport()
        .Add("networkId", new NetworkId(report.NetworkId).ToString())
        .Add("epoch", report.Epoch.Value)
        .Add("rounds", report.Rounds)
        .Add("shardsPaid", report.Shards.Count(static shard => shard.IsPaid))
        .Add("shardsUnpaid", report.Shards.Count(static shard => !shard.IsPaid));

    /// <inheritdoc/>
    public void WriteText(TextWriter output)
    {
        _summary.WriteText(output);
        foreach (ShardFinding shard in report.Shards)
            output.WriteLine($"shard {shard.Shard} of {shard.Node}: {(shard.IsPaid ? "paid" : "not paid")}: {shard.Reason}");
    }

    /// <inheritdoc/>
    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        _summary.WriteFields(json);
        json.WriteStartArray("shards");
        foreach (ShardFinding shard in report.Shards)
        {
            json.WriteStartObject();
            json.WriteNumber("shard", shard.Shard.Value);
            json.WriteString("node", shard.Node.ToString());
            json.WriteString("outcome", JsonNamingPolicy.CamelCase.ConvertName(shard.Outcome.ToString()));
            json.WriteBoolean("paid", shard.IsPaid);
            json.WriteString("reason", shard.Reason);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}

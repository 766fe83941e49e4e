using System.Security.Authentication;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;

namespace Walrus.Cli.Information;

/// <summary>A storage node's health report, or the reason why there is none.</summary>
/// <param name="Id">Its id on the ledger, if it is known.</param>
/// <param name="Name">Its name, if it is known.</param>
/// <param name="Url">Where it listens.</param>
/// <param name="Health">What it says.</param>
/// <param name="Failure">Why it says nothing.</param>
internal sealed record NodeHealthReport(string? Id, string? Name, Uri Url, NodeHealth? Health, string? Failure)
{
    /// <summary>The public key of its transport, as the ledger has it: empty if the node has none, null if the node is unknown.</summary>
    public ReadOnlyMemory<byte>? NetworkKey { get; init; }

    /// <summary>Why the node's certificate was refused; null if it was not.</summary>
    public string? Refusal { get; init; }

    /// <summary>The state in a word or two.</summary>
    public string Status => Health?.NodeStatus ?? (Refusal is null ? "no response" : "refused");

    public static async Task<NodeHealthReport> AskAsync(
        LedgerMember? member, Uri url, StorageNodeClients nodes, bool detailed, CancellationToken cancellationToken)
    {
        NodeHealthReport report = new(member?.Node.ToString(), member?.Name, url, null, null) { NetworkKey = member?.NetworkKey };
        try
        {
            return report with { Health = await nodes.For(url, report.NetworkKey ?? default).GetHealthAsync(detailed, cancellationToken) };
        }
        catch (StorageNodeException failed)
        {
            return report with { Failure = failed.Message, Refusal = RefusalIn(failed) };
        }
    }

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("nodeId", Id);
        json.WriteString("nodeUrl", Url.ToString().TrimEnd('/'));
        json.WriteString("nodeName", Name);
        if (NetworkKey is { } key)
            json.WriteBase64String("networkPublicKey", key.Span);
        else
            json.WriteNull("networkPublicKey");
        json.WriteStartObject("healthInfo");
        if (Health is { } health)
        {
            json.WritePropertyName("Ok");
            NodeHealthJson.Write(json, health);
        }
        else
        {
            json.WriteString("Err", Failure);
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static string? RefusalIn(Exception? failure) =>
        failure is null or AuthenticationException ? failure?.Message : RefusalIn(failure.InnerException);
}

using System.Security.Authentication;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;

namespace Walrus.Cli.Information;

/// <summary>A storage node's health report, or the reason why there is none.</summary>
/// <param name="Id">The node's id on the ledger, if known.</param>
/// <param name="Name">The node's name, if known.</param>
/// <param name="Health">The health that the node reported.</param>
/// <param name="Failure">The reason why the request failed.</param>
internal sealed record NodeHealthReport(string? Id, string? Name, Uri Url, NodeHealth? Health, string? Failure)
{
    /// <summary>
    /// The node's TLS public key as recorded on the ledger. It is empty if the node has no key, and null if the node is unknown.
    /// </summary>
    public ReadOnlyMemory<byte>? NetworkKey { get; init; }

    /// <summary>The reason why the node's certificate was rejected, or null if it was not.</summary>
    public string? Refusal { get; init; }

    /// <summary>A short description of the node's state.</summary>
    public string Status => Health?.NodeStatus ?? (Refusal is null ? "no response" : "refused");

    public static async Task<NodeHealthReport> QueryAsync(
        LedgerMember? member, Uri url, StorageNodeClients nodes, bool detailed, CancellationToken cancellationToken)
    {
        NodeHealthReport report = new(member?.Node.ToString(), member?.Name, url, null, null) { NetworkKey = member?.NetworkKey };
        try
        {
            return report with { Health = await nodes.For(url, report.NetworkKey ?? default).GetHealthAsync(detailed, cancellationToken) };
        }
        catch (StorageNodeException exception)
        {
            return report with { Failure = exception.Message, Refusal = RefusalIn(exception) };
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

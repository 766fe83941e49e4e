using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Grains.Contracts.Nodes;

namespace Walrus.Gateway.Development;

/// <summary>How requests about storage nodes are answered: those of developers and those of operators.</summary>
internal static class NodeAnswers
{
    /// <summary>The nodes as JSON.</summary>
    public static Task ListAsync(HttpContext http, IReadOnlyList<ControlledNode> nodes) => http.JsonAsync(json =>
    {
        json.WriteStartObject();
        json.WriteStartArray("nodes");
        foreach (ControlledNode node in nodes)
            Write(json, node);
        json.WriteEndArray();
        json.WriteEndObject();
    });

    /// <summary>Controls the node whose index is in the path.</summary>
    /// <param name="http">The request.</param>
    /// <param name="control">False: there is no such node.</param>
    /// <param name="refusal">The reason in the answer when the node cannot do this.</param>
    /// <param name="answer">Answers when it was done; with an empty object if null.</param>
    public static async Task ControlAsync(
        HttpContext http, Func<int, CancellationToken, Task<bool>> control, string refusal, Func<HttpContext, Task>? answer = null)
    {
        int index = int.Parse((string)http.Request.RouteValues["index"]!, CultureInfo.InvariantCulture);
        try
        {
            if (await control(index, http.RequestAborted))
                await (answer ?? DoneAsync)(http);
            else
                await http.ErrorAsync(ErrorStatus.NotFound, "NODE_NOT_FOUND", $"there is no node {index} in this network", ErrorDomains.Ledger);
        }
        catch (NotSupportedException unfit)
        {
            await http.ErrorAsync(ErrorStatus.FailedPrecondition, refusal, unfit.Message, ErrorDomains.Ledger);
        }
    }

    /// <summary>An empty object: it was done.</summary>
    public static Task DoneAsync(HttpContext http) => http.JsonAsync(static json =>
    {
        json.WriteStartObject();
        json.WriteEndObject();
    });

    private static void Write(Utf8JsonWriter json, ControlledNode node)
    {
        json.WriteStartObject();
        json.WriteNumber("index", node.Index);
        json.WriteString("id", node.NodeId);
        json.WriteString("name", node.Name);
        json.WriteString("url", node.Url.ToString().TrimEnd('/'));
        json.WriteString("state", node.State);
        json.WriteStartArray("shards");
        foreach (int shard in node.Shards)
            json.WriteNumberValue(shard);
        json.WriteEndArray();
        json.WriteString("status", node.Status);
        if (node.Backlog is { } backlog)
            json.WriteNumber("backlog", backlog);
        else
            json.WriteNull("backlog");
        json.WritePropertyName("scrub");
        Write(json, node.Scrub);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, ScrubState? scrub)
    {
        if (scrub is null)
        {
            json.WriteNullValue();
            return;
        }

        json.WriteStartObject();
        json.WriteBoolean("running", scrub.IsRunning);
        if (scrub.Ended is { } ended)
            json.WriteString("ended", ended);
        else
            json.WriteNull("ended");
        json.WriteNumber("entries", scrub.Entries);
        json.WriteNumber("damaged", scrub.Damaged);
        json.WriteEndObject();
    }
}

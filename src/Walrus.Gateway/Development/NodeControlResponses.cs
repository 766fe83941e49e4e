using System.Globalization;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Json;

namespace Walrus.Gateway.Development;

/// <summary>Writes the responses about storage nodes for both the development controls and the admin API.</summary>
internal static class NodeControlResponses
{
    /// <summary>Writes the list of nodes as JSON.</summary>
    public static Task ListAsync(HttpContext http, IReadOnlyList<ControlledNode> nodes) =>
        http.RecordAsync(new NodeListBody([.. nodes.Select(ToBody)]));

    /// <summary>Runs an operation on the node whose index is in the path.</summary>
    /// <param name="control">The operation. It returns false if there is no such node.</param>
    /// <param name="refusal">The error reason to return if the node does not support the operation.</param>
    /// <param name="answer">Writes the success response. If it is null, an empty object is returned.</param>
    public static async Task ControlAsync(
        HttpContext http, Func<int, CancellationToken, Task<bool>> control, string refusal, Func<HttpContext, Task>? answer = null)
    {
        int index = int.Parse((string)http.Request.RouteValues["index"]!, CultureInfo.InvariantCulture);
        try
        {
            if (await control(index, http.RequestAborted))
                await (answer ?? DoneAsync)(http);
            else
                await http.ErrorAsync(
                    ErrorStatus.NotFound, "NODE_NOT_FOUND", $"there is no node {index} in this network", ErrorDomains.Ledger);
        }
        catch (NotSupportedException exception)
        {
            await http.ErrorAsync(ErrorStatus.FailedPrecondition, refusal, exception.Message, ErrorDomains.Ledger);
        }
    }

    /// <summary>Writes an empty JSON object to indicate success.</summary>
    public static Task DoneAsync(HttpContext http) => http.JsonAsync(static json => json.WriteRawValue("{}"));

    private static NodeBody ToBody(ControlledNode node) => new(
        node.Index, node.NodeId, node.Name, node.Url.ToString().TrimEnd('/'), node.State, node.Shards, node.Status, node.Backlog,
        node.Scrub is { } scrub ? new ScrubBody(scrub.IsRunning, scrub.Ended, scrub.Entries, scrub.Damaged) : null);
}

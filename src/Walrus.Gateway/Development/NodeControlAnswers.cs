using System.Globalization;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Json;

namespace Walrus.Gateway.Development;

/// <summary>How requests about storage nodes are answered: those of developers and those of operators.</summary>
internal static class NodeControlAnswers
{
    /// <summary>The nodes as JSON.</summary>
    public static Task ListAsync(HttpContext http, IReadOnlyList<ControlledNode> nodes) =>
        http.RecordAsync(new NodeListBody([.. nodes.Select(ToBody)]));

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
                await http.ErrorAsync(
                    ErrorStatus.NotFound, "NODE_NOT_FOUND", $"there is no node {index} in this network", ErrorDomains.Ledger);
        }
        catch (NotSupportedException unfit)
        {
            await http.ErrorAsync(ErrorStatus.FailedPrecondition, refusal, unfit.Message, ErrorDomains.Ledger);
        }
    }

    /// <summary>An empty object: it was done.</summary>
    public static Task DoneAsync(HttpContext http) => http.JsonAsync(static json => json.WriteRawValue("{}"));

    private static NodeBody ToBody(ControlledNode node) => new(
        node.Index, node.NodeId, node.Name, node.Url.ToString().TrimEnd('/'), node.State, node.Shards, node.Status, node.Backlog,
        node.Scrub is { } scrub ? new ScrubBody(scrub.IsRunning, scrub.Ended, scrub.Entries, scrub.Damaged) : null);
}

using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Gateway.Development;
using Walrus.Gateway.Http;
using Walrus.Runtime.Contracts;

namespace Walrus.Gateway.Administration;

/// <summary>
/// Rehearses a storage challenge on a node, which is given by its name or its index. A failed proof advises this on every server, so the
/// server's own user needs no admin token.
/// </summary>
internal sealed class RehearsalEndpoint(INodeAdministration nodes, AdminToken? token)
{
    /// <summary>Rehearses on the node whose index is in the route's values.</summary>
    public static Task RehearseAsync(HttpContext http, INodeAdministration nodes)
    {
        RehearsalReport? report = null;
        return NodeControlResponses.ControlAsync(
            http, async (index, cancellationToken) => (report = await nodes.RehearseAsync(index, cancellationToken)) is not null,
            "NODE_NOT_READY", _ => http.RecordAsync(ToBody(report!)));
    }

    public void Map(IEndpointRouteBuilder routes) =>
        routes.MapPost("/admin/v1/rehearsals/{node}", Refusals.Guard(AnswerAsync, ErrorDomains.Daemon));

    private static RehearsalBody ToBody(RehearsalReport report) => new(
        report.Blobs, report.Shards, [.. report.Failing.Select(static shard => shard.Value)], report.Lacking,
        report.NeededMs, report.AllowedMs);

    private async Task AnswerAsync(HttpContext http)
    {
        if (!await OwnerOrAdmin.AdmitAsync(http, token))
            return;

        string name = (string)http.Request.RouteValues["node"]!;
        IReadOnlyList<ControlledNode> all = await nodes.ListAsync(http.RequestAborted);
        if ((all.FirstOrDefault(node => node.Name == name) ?? all.FirstOrDefault(node => $"{node.Index}" == name)) is not { } found)
        {
            await http.ErrorAsync(ErrorStatus.NotFound, "NODE_NOT_FOUND", "this cluster has no such node", ErrorDomains.Ledger);
            return;
        }

        http.Request.RouteValues["index"] = found.Index.ToString(CultureInfo.InvariantCulture);
        await RehearseAsync(http, nodes);
    }
}

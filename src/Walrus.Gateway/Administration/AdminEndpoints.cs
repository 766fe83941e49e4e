using System.Globalization;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Committees;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Development;
using Walrus.Gateway.Http;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Administration;

/// <summary>The admin API, which lets an operator list, drain and scrub the storage nodes from any machine. It requires a token.</summary>
internal sealed class AdminEndpoints(
    INodeAdministration nodes, GatewayDrain gateway, CommitteeDirectory committees, ClockDriver clock, AdminToken token,
    LedgerReplica replica, CommitteeProbe probe, NeededBlobs blobs)
{
    private const string Refusal = "NODE_NOT_READY";

    public void Map(IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapGroup("/admin/v1");
        group.MapGet(
            "/nodes", Guarded(async http => await NodeControlResponses.ListAsync(http, await nodes.ListAsync(http.RequestAborted))));
        group.MapPost("/nodes/{index:int}/drain", Guarded(DrainAsync));
        group.MapPost("/nodes/{index:int}/resume", Guarded(http => NodeControlResponses.ControlAsync(http, nodes.ResumeAsync, Refusal)));
        group.MapPost("/nodes/{index:int}/scrub", Guarded(http => NodeControlResponses.ControlAsync(http, nodes.ScrubAsync, Refusal)));
        group.MapPost("/nodes/{index:int}/rehearse", Guarded(http => RehearsalEndpoint.RehearseAsync(http, nodes)));
        group.MapPost("/gateway/drain", Guarded(http => SetDrainAsync(http, isOn: true)));
        group.MapPost("/gateway/resume", Guarded(http => SetDrainAsync(http, isOn: false)));
        group.MapPost("/clock/catch-up", Guarded(CatchUpAsync));
    }

    private RequestDelegate Guarded(RequestDelegate handler) => Refusals.Guard(
        http =>
        {
            if (HasToken(http.Request, token))
                return handler(http);
            http.Response.Headers.WWWAuthenticate = "Bearer";
            return http.ErrorAsync(
                ErrorStatus.Unauthenticated, "ADMIN_TOKEN_REQUIRED", "send the admin token: Authorization: Bearer TOKEN");
        },
        ErrorDomains.Daemon);

    public static bool HasToken(HttpRequest request, AdminToken token) =>
        AuthenticationHeaderValue.TryParse(request.Headers.Authorization, out AuthenticationHeaderValue? given)
        && string.Equals(given.Scheme, "Bearer", StringComparison.OrdinalIgnoreCase)
        && token.Matches(given.Parameter ?? "");

    /// <summary>
    /// Drains a node. Unless the request is forced, it is rejected if uploads would no longer reach a quorum, or if column blobs could
    /// become unreadable.
    /// </summary>
    private async Task DrainAsync(HttpContext http)
    {
        bool isForced = QueryReader.Strict(http.Request.Query, "force").Flag("force") ?? false;
        int index = int.Parse((string)http.Request.RouteValues["index"]!, CultureInfo.InvariantCulture);
        IReadOnlyList<ControlledNode> all = await nodes.ListAsync(http.RequestAborted);
        int away = all.Where(node => node.Index == index || node.State != ControlledNode.Running).Sum(static node => node.Shards.Count);
        int spare = committees.Current.Parameters.MaxFaulty;
        ControlledNode? guarded = all.FirstOrDefault(node => !isForced && node.Index == index && node.State == ControlledNode.Running);
        if (guarded is not null && away > spare)
        {
            await http.ErrorAsync(
                ErrorStatus.FailedPrecondition, "QUORUM_AT_RISK",
                $"{away} shards would be out of service, and uploads work with at most {spare}; "
                    + "resume another node first, or add ?force=true");
            return;
        }

        if (guarded is not null && await FindReadRiskAsync(guarded.Name, http.RequestAborted) is { } risk)
        {
            await http.ErrorAsync(ErrorStatus.FailedPrecondition, "COMPACT_BLOBS_AT_RISK", risk);
            return;
        }

        await NodeControlResponses.ControlAsync(http, nodes.DrainAsync, Refusal);
    }

    /// <summary>Checks the other members' data. A node that is healing accepts uploads, but cannot serve older blobs yet.</summary>
    private async Task<string?> FindReadRiskAsync(string leaving, CancellationToken cancellationToken)
    {
        EncodingType weakest = replica.Read(blobs.WeakestEncoding);
        if (weakest == EncodingType.RS2)
            return null;
        CommitteeMember[] others = [.. committees.Current.Members.Where(member => member.Name != leaving)];
        ProbeResult[] results = await probe.QueryAsync(_ => others.Select(static member => member.NodeId), cancellationToken);
        int held = results.Sum(static result => result.Health is { IsRecovering: false } health ? CountReady(health) : 0);
        int needed = replica.Read(blobs.ShardsToRead);
        return held >= needed
            ? null
            : $"only {held} other shards hold their data, and {weakest.ToName()} blobs need {needed}; "
                + "wait for the repairs, or add ?force=true";

        static int CountReady(NodeHealth health) => health.Problems.Any(NodeHandicaps.StopsReads) ? 0 : health.ShardSummary.Ready;
    }

    /// <summary>
    /// Advances the network's clock to the ledger's time, after an incorrect clock has written a later time to the ledger.
    /// </summary>
    private async Task CatchUpAsync(HttpContext http)
    {
        try
        {
            if (await clock.CatchUpAsync(http.RequestAborted) > TimeSpan.Zero)
                await NodeControlResponses.DoneAsync(http);
            else
                await http.ErrorAsync(ErrorStatus.FailedPrecondition, "LEDGER_NOT_AHEAD", "the ledger's time is not ahead of the clock");
        }
        catch (NotSupportedException exception)
        {
            await http.ErrorAsync(ErrorStatus.FailedPrecondition, "LEDGER_ELSEWHERE", exception.Message);
        }
    }

    private async Task SetDrainAsync(HttpContext http, bool isOn)
    {
        gateway.IsOn = isOn;
        await NodeControlResponses.DoneAsync(http);
    }
}

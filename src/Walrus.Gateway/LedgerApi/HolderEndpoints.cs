using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;
using Walrus.Runtime.Operations.Holders;
using Walrus.Runtime.Replication.History;

namespace Walrus.Gateway.LedgerApi;

/// <summary>The routes for holders of WAL: their stakes, the nodes' yields and the proposals.</summary>
internal sealed class HolderEndpoints(LedgerReads reads, StakeBook stakes, YieldBook yields, ProposalBook proposals)
{
    private const uint DefaultLimit = 100;

    public void Map(IEndpointRouteBuilder routes)
    {
        reads.Map(routes, "/v1/ledger/accounts/{address}/stakes", AnswerStakesAsync);
        reads.Map(routes, "/v1/ledger/yields", (http, _) => AnswerYieldsAsync(http));
        reads.Map(routes, "/v1/ledger/proposals", AnswerProposalsAsync);
    }

    private Task AnswerStakesAsync(HttpContext http, QueryReader query)
    {
        Address owner = http.Address("address");
        ObjectId? after = StateEndpoints.ReadCursor(query);
        (int limit, uint before) = (query.Limit(DefaultLimit), query.Number("before") ?? uint.MaxValue);
        return reads.TryAnswerAsync(http, machine => stakes.ReadPage(machine, owner, after, limit, before));
    }

    private async Task AnswerProposalsAsync(HttpContext http, QueryReader query)
    {
        DecidedProposalBody[]? decided = await proposals.ListDecidedAsync(query.Address("voter"), http.RequestAborted);
        await reads.TryAnswerAsync(http, machine => proposals.List(machine) with { Decided = decided });
    }

    private async Task AnswerYieldsAsync(HttpContext http)
    {
        try
        {
            YieldsBody body = await yields.CompareAsync(http.RequestAborted);
            await reads.TryAnswerAsync(http, _ => body);
        }
        catch (EventsUnreadableException exception)
        {
            throw Refusals.Ledger(ErrorStatus.Unavailable, "EVENTS_UNREADABLE", exception.Message);
        }
    }
}

using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Json;
using Walrus.Gateway.Http;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Events;

namespace Walrus.Gateway.LedgerApi;

/// <summary><c>GET /v1/ledger/events</c>: a page of events in order, or, as <c>text/event-stream</c>, all from a position on, live.</summary>
internal sealed class EventsEndpoint(LedgerReads reads, LedgerHistory history, EventStream stream)
{
    private const uint DefaultLimit = 100;

    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/ledger/events", AnswerAsync);

    private async Task AnswerAsync(HttpContext http, QueryReader query)
    {
        EventQuery events = new(query);
        ulong? from = query.LongNumber("from");
        // A stream has no headers worth waiting for its end.
        if (HttpMethods.IsGet(http.Request.Method) && http.Request.Headers.Accept.ToString().Contains(EventStream.MediaType, StringComparison.OrdinalIgnoreCase))
        {
            await stream.FollowAsync(http, events, from);
            return;
        }

        (List<LedgerEvent> page, ulong next) = await events.PageAsync(history, from ?? history.First, query.Limit(DefaultLimit), http.RequestAborted);
        LedgerEventBody[] found = [.. page.Select(LedgerJson.Of)];
        await reads.TryAnswerAsync(http, machine => new EventPageBody(found, next, machine.NextEventPosition));
    }
}

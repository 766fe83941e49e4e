using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Gateway.Http;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Replication.History;
using Walrus.ServiceDefaults;

namespace Walrus.Gateway.LedgerApi;

/// <summary>The route behind <c>walrus history</c>: what happened in an epoch, and the cluster's incidents.</summary>
internal sealed class HistoryEndpoint(LedgerReads reads, NetworkSurvey survey, EpochArchive epochs)
{
    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/network/history", AnswerAsync);

    private async Task AnswerAsync(HttpContext http, QueryReader query)
    {
        ulong? wanted = query.LongNumber("epoch");
        SurveyResult result = await survey.MeasureAsync(http.RequestAborted);
        uint epoch = (uint)Math.Min(wanted ?? Math.Max(result.Status.Epoch, 1) - 1, uint.MaxValue);
        EpochReportBody? report = await FindAsync(epoch, http.RequestAborted);
        LedgerReads.SetHeight(http, result.Status.Ledger.Height);
        http.Response.Headers.CacheControl = "no-store";
        IncidentBody[] incidents = ServerOwner.Sent(http.Request) ? result.Incidents : result.Incidents.WithoutReasons();
        await http.RecordAsync(new HistoryBody(report, incidents));
    }

    private async Task<EpochReportBody?> FindAsync(uint epoch, CancellationToken cancellationToken)
    {
        try
        {
            return await epochs.FindAsync(epoch, cancellationToken);
        }
        catch (EventsUnreadableException exception)
        {
            throw Refusals.Ledger(ErrorStatus.Unavailable, "EVENTS_UNREADABLE", exception.Message);
        }
    }
}

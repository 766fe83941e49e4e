using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Gateway.Http;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.LedgerApi;

/// <summary>
/// <c>GET /v1/ledger/transactions/{digest}</c>: searches for the outcome of a transaction, also after it has expired. A search that finds
/// nothing says which blocks it has covered, so that nobody takes it for more than it proves.
/// </summary>
internal sealed class ReceiptEndpoint(LedgerReads reads, LedgerReplica replica, ReceiptBook receipts)
{
    private const int Running = 2;
    private const int Waiting = 62;

    private readonly ConcurrencyLimiter _limiter = Limiters.Create(Running, Waiting);

    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/ledger/transactions/{digest}", AnswerAsync);

    private async Task AnswerAsync(HttpContext http, QueryReader query)
    {
        if (!TransactionDigest.TryParse(http.GetRouteValue("digest") as string, out TransactionDigest digest))
            throw RefusalException.Malformed("the path does not contain a transaction's digest");
        (ulong from, ulong before) = (query.LongNumber("from") ?? 0, query.LongNumber("before") ?? ulong.MaxValue);
        using IDisposable pass = await _limiter.TryEnterAsync(http.RequestAborted)
            ?? throw Refusals.Ledger(ErrorStatus.ResourceExhausted, "TOO_MANY_REQUESTS", "too many searches are running; try again later");
        await replica.RequireCaughtUpAsync(http.RequestAborted);
        try
        {
            ReceiptSearch search = await receipts.SearchAsync(digest.Bytes, from, before, http.RequestAborted);
            ReceiptBody? receipt = search is { Receipt: { } found, Height: { } height } ? LedgerJson.Of(found, height) : null;
            await reads.TryAnswerAsync(http, _ => new ReceiptSearchBody(receipt, search.Oldest, search.HasOlder));
        }
        catch (EventsUnreadableException exception)
        {
            throw EventQuery.Unreadable(exception);
        }
    }
}

using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;
using Walrus.Runtime.Challenges;

namespace Walrus.Gateway.LedgerApi;

/// <summary>
/// Serves the network's state, accounts and objects from the local replica (interfaces 2), and the transcripts of storage challenges (proof
/// of storage 8).
/// </summary>
internal sealed class StateEndpoints(LedgerReads reads, TranscriptKeeper transcripts)
{
    private const uint DefaultLimit = 100;

    public void Map(IEndpointRouteBuilder routes)
    {
        reads.Map(routes, "/v1/ledger/info", (http, _) => reads.TryAnswerAsync(http, LedgerJson.Info));
        reads.Map(routes, "/v1/ledger/accounts/{address}", AccountAsync);
        reads.Map(routes, "/v1/ledger/objects/{id}", ObjectAsync);
        reads.Map(routes, "/v1/challenges/{epoch}", TranscriptAsync);
    }

    /// <summary>Reads the object after which a page of an account's objects begins.</summary>
    public static ObjectId? ReadCursor(QueryReader query) => query.Text("after") is not { } text ? null
        : ObjectId.TryParse(text, out ObjectId id) ? id : throw RefusalException.Malformed("'after' must be an object id");

    private Task AccountAsync(HttpContext http, QueryReader query)
    {
        Address address = http.Address("address");
        ObjectId? after = ReadCursor(query);
        int limit = query.Limit(DefaultLimit);
        return reads.FindAsync(
            http, machine => LedgerJson.FindAccount(machine, address, after, limit),
            "ACCOUNT_NOT_FOUND", $"nothing was ever sent to account {address}");
    }

    private Task ObjectAsync(HttpContext http, QueryReader query)
    {
        ObjectId id = http.ObjectId("id");
        return reads.FindAsync(
            http, machine => LedgerJson.FindObject(machine, id), "OBJECT_NOT_FOUND",
            $"there is no object {id}: it never existed, was deleted, or is wrapped in another");
    }

    private async Task TranscriptAsync(HttpContext http, QueryReader query)
    {
        Epoch epoch = http.Epoch();
        await using Stream transcript = await transcripts.FindAsync(epoch, http.RequestAborted) ?? throw Refusals.Ledger(
            ErrorStatus.NotFound, "CHALLENGE_NOT_FOUND",
            $"there is no transcript of epoch {epoch}: its challenge has not ended, was not held, or is too old");
        LedgerReads.SetHeight(http, reads.Height);
        http.Response.ContentType = WalrusJson.MediaType;
        http.Response.ContentLength = transcript.Length;
        http.Response.Headers.ContentDisposition = $"attachment; filename=challenge-{epoch}.json";
        await transcript.CopyToAsync(http.Response.Body, http.RequestAborted);
    }
}

using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;
using Walrus.Grains.Challenges;

namespace Walrus.Gateway.LedgerApi;

/// <summary><c>GET /v1/challenges/{epoch}</c>: the transcript of an epoch's storage challenge, which anybody can check without asking again (proof of storage 8).</summary>
internal sealed class ChallengeEndpoint(LedgerReads reads, TranscriptKeeper transcripts)
{
    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/challenges/{epoch}", AnswerAsync);

    private async Task AnswerAsync(HttpContext http, QueryReader query)
    {
        Epoch epoch = http.Epoch();
        await using Stream transcript = await transcripts.FindAsync(epoch, http.RequestAborted)
            ?? throw Refusals.Ledger(ErrorStatus.NotFound, "CHALLENGE_NOT_FOUND", $"there is no transcript of epoch {epoch}: its challenge has not ended, was not held, or is too long ago");
        LedgerReads.SetHeight(http, reads.Height);
        http.Response.ContentType = WalrusJson.MediaType;
        http.Response.ContentLength = transcript.Length;
        await transcript.CopyToAsync(http.Response.Body, http.RequestAborted);
    }
}

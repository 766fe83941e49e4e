using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Core.Bcs;
using Walrus.Grains.Consensus;
using Walrus.Grains.Nodes;

namespace Walrus.Node.Http;

/// <summary>The routes on which nodes order the ledger together (consensus 11). An addition to the storage-node API.</summary>
internal static class ConsensusEndpoints
{
    private const int StrangersAtOnce = 512;
    private static readonly TimeSpan MemoryWait = TimeSpan.FromSeconds(1);

    public static void MapConsensusApi(this IEndpointRouteBuilder routes, LocalNode node, ConsensusInbox inbox, TimeProvider time)
    {
        RefusalGuard guard = new(routes.ServiceProvider.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(ConsensusEndpoints)));
        // Members and strangers have separate budgets, so that a flood of transactions cannot hold up votes.
        RequestBodies members = new(new MemoryBudget(256 << 20, time), MemoryWait), strangers = new(
            new MemoryBudget(64 << 20, time), MemoryWait);
        RequestSlots readers = new(StrangersAtOnce);
        void Map(string method, string pattern, RequestDelegate handler) =>
            routes.MapMethods(pattern, [method], guard.Around(context => HandleAsync(context, handler)));

        Map(HttpMethods.Post, "/v1/consensus/messages", context => ReceiveMessagesAsync(context, node, inbox, members));
        Map(HttpMethods.Post, "/v1/consensus/transactions", context => ReceiveTransactionsAsync(context, inbox, strangers));
        Map(HttpMethods.Get, "/v1/consensus/decisions/{height}", context => readers.UseAsync(() => ServeDecisionsAsync(context, inbox)));
    }

    private static async Task HandleAsync(HttpContext context, RequestDelegate handler)
    {
        try
        {
            await handler(context);
        }
        catch (BcsException malformed)
        {
            throw RefusalException.Malformed($"Invalid body: {malformed.Message}");
        }
    }

    private static async Task ReceiveMessagesAsync(HttpContext context, LocalNode node, ConsensusInbox inbox, RequestBodies bodies)
    {
        Task<ReadOnlyMemory<byte>> ReadBodyAsync() =>
            bodies.UseAsync(context, ConsensusLimits.BatchBytes, static body => ValueTask.FromResult<ReadOnlyMemory<byte>>(body.ToArray()));

        context.Response.StatusCode = await inbox.ReceiveAsync(node, context.Request.Headers[PeerCredential.Header], ReadBodyAsync) switch
        {
            ConsensusInbox.Outcome.Taken => StatusCodes.Status204NoContent,
            ConsensusInbox.Outcome.TooMany =>
                throw new RefusalException(StatusCodes.Status429TooManyRequests, "this member has too many requests in flight"),
            _ => throw new RefusalException(
                StatusCodes.Status401Unauthorized, $"the {PeerCredential.Header} header is not signed by a member of the committee"),
        };
    }

    private static async Task ReceiveTransactionsAsync(HttpContext context, ConsensusInbox inbox, RequestBodies bodies) =>
        context.Response.StatusCode = await bodies.UseAsync(context, ConsensusLimits.BatchBytes, body =>
        {
            inbox.ReceiveTransactions(body.Span);
            return ValueTask.FromResult(StatusCodes.Status204NoContent);
        });

    private static async Task ServeDecisionsAsync(HttpContext context, ConsensusInbox inbox)
    {
        if (!ulong.TryParse(context.GetRouteValue("height") as string, NumberStyles.None, CultureInfo.InvariantCulture, out ulong height))
            throw RefusalException.Malformed("Invalid URL: the height is not a whole number of 64 bits");
        await context.OctetsAsync(await inbox.ServeDecisionsAsync(height, context.Request.Query["wait"] == "true", context.RequestAborted));
    }
}

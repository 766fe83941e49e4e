using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Nodes;

namespace Walrus.Node.Http;

/// <summary>The routes that nodes use to reach consensus on the ledger (consensus 11). They extend the storage-node API.</summary>
internal static class ConsensusEndpoints
{
    private const int StrangersAtOnce = 512;

    // An honest member has up to four requests in flight on a route, plus a few that it has abandoned.
    private const int PerMemberAtOnce = 8;

    // Limits concurrent reads, because a response can be up to 3 MiB and costs the client nothing.
    private const int ReadsAtOnce = 4;

    // Limits polling. Each follower polls once per block, and all waiting requests complete when a block is decided, which is when the node
    // is busiest.
    private const int PollBurst = 32, PollsPerSecond = 40;

    private static readonly TimeSpan MemoryWait = TimeSpan.FromSeconds(1), ReadWait = TimeSpan.FromMilliseconds(100);

    public static void MapConsensusApi(this IEndpointRouteBuilder routes, LocalNode node, ConsensusInbox inbox, TimeProvider time)
    {
        RefusalGuard guard = new(routes.ServiceProvider.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(ConsensusEndpoints)));
        Share strangers = new(StrangersAtOnce, 64 << 20, time);
        ConcurrentDictionary<ObjectId, Share> members = [];
        ClientBudget polls = new(PollBurst, PollsPerSecond, ReadWait, time);
        Map(HttpMethods.Post, "/v1/consensus/messages", ReceiveMessagesAsync);
        Map(HttpMethods.Post, "/v1/consensus/transactions", ReceiveTransactionsAsync);
        Map(HttpMethods.Get, "/v1/consensus/decisions/{height}", (context, caller) => ServeDecisionsAsync(context, caller, polls));

        void Map(string method, string pattern, Func<HttpContext, Caller, Task> handler) =>
            routes.MapMethods(pattern, [method], guard.Around(context => HandleAsync(context, Identify(context), handler)));

        Caller Identify(HttpContext context) => inbox.FindMember(node, context.Request.Headers[PeerCredential.Header]) is { } member
            ? new(inbox, member, members.GetOrAdd(member.From, _ => new Share(PerMemberAtOnce, 2 * ConsensusLimits.BatchBytes, time)))
            : new(inbox, Member: null, strangers);
    }

    private static async Task HandleAsync(HttpContext context, Caller caller, Func<HttpContext, Caller, Task> handler)
    {
        try
        {
            await handler(context, caller);
        }
        catch (ProtocolException exception)
        {
            throw RefusalException.Malformed($"Invalid body: {exception.Message}");
        }
    }

    /// <summary>
    /// Receives a batch of consensus messages. It responds only after they are handled, which slows down a member that sends too many.
    /// </summary>
    private static async Task ReceiveMessagesAsync(HttpContext context, Caller caller)
    {
        PeerCredential member = caller.Member ?? throw new RefusalException(
            StatusCodes.Status401Unauthorized, $"the {PeerCredential.Header} header is not signed by a member of the committee");
        using IDisposable slot = caller.Share.Batches.TryEnter()
            ?? throw new RefusalException(StatusCodes.Status429TooManyRequests, "this member has too many requests in flight");
        context.Response.StatusCode = await caller.Share.Messages.UseAsync(context, ConsensusLimits.BatchBytes, async body =>
        {
            await caller.Inbox.ReceiveMessagesAsync(member, body.Span);
            return StatusCodes.Status204NoContent;
        });
    }

    private static Task ReceiveTransactionsAsync(HttpContext context, Caller caller) => caller.Share.Forwards.UseAsync(async () =>
        context.Response.StatusCode = await caller.Share.Transactions.UseAsync(context, ConsensusLimits.BatchBytes, body =>
        {
            caller.Inbox.ReceiveTransactions(body.Span);
            return ValueTask.FromResult(StatusCodes.Status204NoContent);
        }));

    /// <summary>
    /// Serves decided blocks. A waiting request does not occupy a read slot. If too many are waiting, it responds immediately.
    /// </summary>
    private static async Task ServeDecisionsAsync(HttpContext context, Caller caller, ClientBudget polls)
    {
        IPAddress? client = context.Connection.RemoteIpAddress;
        if (caller.Member is null && !ClientBudget.IsLocal(client) && !await polls.TryPayAsync(client, cost: 1, context.RequestAborted))
        {
            // Set the status directly, because throwing an exception would cost more than serving the request.
            (context.Response.StatusCode, context.Response.Headers.RetryAfter) = (StatusCodes.Status429TooManyRequests, "1");
            return;
        }

        if (!ulong.TryParse(context.GetRouteValue("height") as string, NumberStyles.None, CultureInfo.InvariantCulture, out ulong height))
            throw RefusalException.Malformed("Invalid URL: the height is not an unsigned 64-bit integer");
        if (caller.Member?.Covers(PeerCredential.BodyOfFetch(height)) == false)
            throw RefusalException.Malformed($"Invalid {PeerCredential.Header} header: it is signed for another height");
        DecisionArchive archive = caller.Inbox.Decisions;
        using (IDisposable? slot = context.Request.Query["wait"] == "true" ? caller.Share.Waits.TryEnter() : null)
        {
            if (slot is not null)
                await archive.WaitAsync(height, context.RequestAborted);
        }

        if (!await caller.Share.Reads.WaitAsync(ReadWait, context.RequestAborted))
            throw new StorageNodeRefusalException(StorageNodeReason.Unavailable, "this node is busy; please try again later");
        try
        {
            await context.OctetsAsync(await archive.ServeAsync(height, context.RequestAborted));
        }
        finally
        {
            caller.Share.Reads.Release();
        }
    }

    private sealed record Caller(ConsensusInbox Inbox, PeerCredential? Member, Share Share);

    /// <summary>
    /// The resource limits for one member, or for all non-members together. No caller can exhaust another's share, and transactions cannot
    /// delay votes.
    /// </summary>
    private sealed class Share(int requests, int bytes, TimeProvider time)
    {
        public ConcurrencyLimiter Batches { get; } = Limiters.Create(requests);

        public ConcurrencyLimiter Waits { get; } = Limiters.Create(requests);

        public RequestSlots Forwards { get; } = new(requests);

        public SemaphoreSlim Reads { get; } = new(ReadsAtOnce);

        public RequestBodies Messages { get; } = new(new MemoryBudget(bytes, time), MemoryWait);

        public RequestBodies Transactions { get; } = new(new MemoryBudget(bytes, time), MemoryWait);
    }
}

using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Gateway.Http;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.LedgerApi;

/// <summary>
/// <c>GET /v1/ledger/blocks/{height}</c>: returns a block's header, transactions and events as JSON, or the block itself as BCS. Blocks
/// are read from the journal, and their events and outcomes from this process's logs.
/// </summary>
internal sealed class BlockEndpoint(
    LedgerReads reads, LedgerReplica replica, LedgerArchive archive, LedgerHistory history, ReceiptBook receipts)
{
    private const int Running = 8;
    private const int Waiting = 56;

    private readonly ConcurrencyLimiter _limiter = Limiters.Create(Running, Waiting);

    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/ledger/blocks/{height}", AnswerAsync);

    private async Task AnswerAsync(HttpContext http, QueryReader query)
    {
        ulong height = http.Height();
        using IDisposable pass = await _limiter.TryEnterAsync(http.RequestAborted)
            ?? throw Refusals.Ledger(ErrorStatus.ResourceExhausted, "TOO_MANY_REQUESTS", "too many blocks are being read; try again later");
        if (height > reads.Height)
            await replica.RequireCaughtUpAsync(http.RequestAborted);
        Block block = await archive.FindAsync(height, http.RequestAborted) ?? throw Refusals.Ledger(
            ErrorStatus.NotFound, "BLOCK_NOT_FOUND",
            await archive.IsSkippedAsync(height, http.RequestAborted)
                ? $"this process's journal begins at a snapshot after block {height}"
                : $"there is no block {height} yet");

        BlockBody? body = LedgerReads.WantsBcs(http.Request) ? null : await DescribeAsync(block, http.RequestAborted);
        await LedgerReads.AnswerAsync(http, reads.Height, block, _ => body!);
    }

    private async Task<BlockBody> DescribeAsync(Block block, CancellationToken cancellationToken)
    {
        List<TransactionEffects?> effects =
            replica.Read(machine => block.Transactions.Select(signed => machine.FindEffects(signed.Digest)).ToList());
        // Block 0 has events without transactions.
        if (block.Header.Height > 0 && !effects.Contains(null))
            return LedgerJson.Of(block, effects.Select(static own => own!.Status), [.. effects.SelectMany(static own => own!.Events)]);
        try
        {
            TransactionReceipt?[] kept = await receipts.OfBlockAsync(block, cancellationToken);
            IReadOnlyList<LedgerEvent>? events = await history.OfBlockAsync(block.Header.Height, cancellationToken);
            return LedgerJson.Of(block, kept.Select(static receipt => receipt?.Status), events);
        }
        catch (EventsUnreadableException exception)
        {
            throw EventQuery.Unreadable(exception);
        }
    }
}

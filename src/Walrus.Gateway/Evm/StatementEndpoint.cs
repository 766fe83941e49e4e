using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Gateway.Http;
using Walrus.Gateway.LedgerApi;
using Walrus.Ledger;
using Walrus.Ledger.Evm;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Evm;

/// <summary>Signs a statement that blobs are permanent, after checking it against this node's replica and clock (contracts 1).</summary>
internal sealed class StatementEndpoint(LedgerReads reads, LedgerReplica replica, NetworkClock clock, LocalNode node)
{
    // The head block may be up to 90 s old, because an idle ledger creates a block only every 30 s.
    private const ulong ClockToleranceMs = 30_000, MaxHeadAgeMs = 90_000;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    // This rate limit is higher than the limit that a gateway sets for its clients, so that the gateway's keeper has capacity left.
    private readonly ClientBudget _budget = new(burst: 600, perSecond: 30, MaxWait, clock.Underlying);

    /// <summary>
    /// Returns a statement's cost for rate limiting. The signature costs one unit, and so does looking up and hashing 100 blobs.
    /// </summary>
    public static int CostOf(long blobs) => 1 + (int)(blobs / 100);

    public void Map(IEndpointRouteBuilder routes) => routes.MapPost(StatementRequest.Route, reads.Guard(SignAsync));

    private static async Task<StatementRequest> ReadAsync(HttpRequest request, int length)
    {
        byte[] body = new byte[length];
        try
        {
            await request.Body.ReadExactlyAsync(body, request.HttpContext.RequestAborted);
            return BcsFormat.FromBytes<StatementRequest>(body);
        }
        catch (Exception ex) when (ex is BcsException or EndOfStreamException)
        {
            throw RefusalException.Malformed($"the body is not a request for a statement: {ex.Message}");
        }
    }

    private async Task SignAsync(HttpContext http)
    {
        if (http.Request.ContentLength is not (<= StatementRequest.MaxBytes and long length))
            throw RefusalException.Malformed($"the request needs a Content-Length of at most {StatementRequest.MaxBytes} bytes");
        // In-process requests have no remote address.
        if (http.Connection.RemoteIpAddress is { } client
            && !await _budget.TryPayAsync(client, CostOf(length / Bytes32.Length), http.RequestAborted))
            throw Refusals.Ledger(ErrorStatus.ResourceExhausted, "TOO_MANY_REQUESTS", "this address asks for too many statements");

        StatementRequest request = await ReadAsync(http.Request, (int)length);
        if (!await replica.WaitForHeightAsync(request.MinHeight, MaxWait, clock.Underlying, http.RequestAborted))
            throw new LedgerBehindException();
        await replica.RequireRecentAsync(http.RequestAborted);
        Bytes32 network = replica.Read(machine => FindObjection(machine, request) is { } objection
            ? throw Refusals.Ledger(ErrorStatus.FailedPrecondition, "STATEMENT_REFUSED", objection)
            : machine.Network.Bytes);

        StorageStatement statement = new(network, request.TimeMs, new BlobTree(request.Blobs).Root, request.End);
        await http.OctetsAsync(BcsFormat.ToBytes(SignedMessage.Sign(node.KeyIn(replica, request.Epoch), request.Epoch, statement)));
    }

    private string? FindObjection(LedgerMachine machine, StatementRequest request)
    {
        ulong now = clock.GetUnixMilliseconds();
        if (request.Epoch != machine.Epoch)
            return $"this node is in epoch {machine.Epoch}, not {request.Epoch}";
        if (request.TimeMs > now + ClockToleranceMs || request.TimeMs + ClockToleranceMs < now)
            return $"the time differs from this node's clock by more than {ClockToleranceMs / 1000} s";
        if (machine.Head.Header.TimestampMs + MaxHeadAgeMs < now)
            return $"this node has seen no block for over {MaxHeadAgeMs / 1000} s";
        if (request.End <= request.Epoch)
            return $"the end, epoch {request.End}, has passed";
        foreach (BlobId blob in request.Blobs)
        {
            if (machine.HasColumns(blob))
                return $"the blob {blob} is {machine.EncodingOf(blob).ToName()}, and contracts support only RS2";
            if (!(machine.FindPermanentEnd(blob) >= request.End))
                return $"the blob {blob} is not permanent until epoch {request.End}";
        }

        return null;
    }
}

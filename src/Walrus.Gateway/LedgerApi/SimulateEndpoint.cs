using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Gateway.Http;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.LedgerApi;

/// <summary>
/// <c>POST /v1/ledger/simulate</c>: returns the effects and cost that a signed or unsigned transaction would have if it ran next, without
/// applying it. Certificates are fully verified, which is expensive, so simulations run one at a time.
/// </summary>
internal sealed class SimulateEndpoint(LedgerReads reads, LedgerReplica replica, NetworkClock clock)
{
    private const int Waiting = 31;

    private readonly ConcurrencyLimiter _limiter = Limiters.Create(1, Waiting);

    public void Map(IEndpointRouteBuilder routes) => routes.MapPost("/v1/ledger/simulate", reads.Guard(SimulateAsync));

    private async Task SimulateAsync(HttpContext http)
    {
        byte[] bytes = await TransactionBody.ReadAsync(http);
        await replica.RequireRecentAsync(http.RequestAborted);
        using IDisposable pass = await _limiter.TryEnterAsync(http.RequestAborted)
            ?? throw Refusals.Ledger(
                ErrorStatus.ResourceExhausted, "RESOURCE_EXHAUSTED", "too many simulations are waiting; try again later");
        try
        {
            Transaction transaction = Read(bytes);
            (ulong height, TransactionEffects effects) = replica.Read(machine =>
                (machine.Head.Height, machine.Simulate(transaction, clock.GetUnixMilliseconds())));
            await LedgerReads.AnswerAsync(http, height, effects, LedgerJson.Of);
        }
        catch (LedgerException exception)
        {
            throw Refusals.Ledger(
                ErrorStatus.FailedPrecondition, exception.Reason, $"the ledger would refuse the transaction: {exception.Message}");
        }
        catch (ProtocolException exception)
        {
            throw Refusals.Ledger(ErrorStatus.InvalidArgument, "EMalformedTransaction", exception.Message);
        }
    }

    private static Transaction Read(byte[] bytes)
    {
        BcsReader reader = new(bytes);
        Transaction transaction = Transaction.Read(ref reader);
        return reader.Remaining == 0 ? transaction : SignedTransaction.FromBytes(bytes).Transaction;
    }
}

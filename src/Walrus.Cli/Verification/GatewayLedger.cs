using System.Runtime.CompilerServices;
using Walrus.Cli.Output;
using Walrus.Client.Auditing;
using Walrus.Client.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Verification;

/// <summary>Verifies the ledger that a gateway serves, up to the head block at the start of the check.</summary>
internal static class GatewayLedger
{
    private const int FetchedAhead = 8;

    public static async Task<LedgerAuditReport> VerifyAsync(
        LedgerClient ledger, Genesis? expected, CommandConsole console, CancellationToken cancellationToken)
    {
        Genesis genesis = await ledger.GetGenesisAsync(cancellationToken);
        GenesisChoice.Require(genesis, expected);
        ulong head = (await ledger.GetInfoAsync(cancellationToken)).HeadHeight;
        using AuditStore store = new(console);
        LedgerAudit audit = head == 0 || await HasFirstBlockAsync(ledger, cancellationToken)
            ? store.Begin(genesis)
            : await new GatewaySnapshot(ledger, cancellationToken).BeginAsync(store, genesis);
        using ProgressLine? progress = ProgressLine.StartCount(console, AuditRun.Label, (long)head, "block");
        return await new AuditRun(audit, turn => FindHandoverAsync(ledger, turn, cancellationToken))
            .FinishAsync(FetchBlocksAsync(ledger, audit.Height, head, progress, cancellationToken));
    }

    private static async Task<bool> HasFirstBlockAsync(LedgerClient ledger, CancellationToken cancellationToken)
    {
        try
        {
            await ledger.GetBlockAsync(1, cancellationToken);
            return true;
        }
        catch (LedgerApiException ex) when (ex.Code == System.Net.HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    private static async IAsyncEnumerable<Block> FetchBlocksAsync(
        LedgerClient ledger, ulong after, ulong head, ProgressLine? progress, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Queue<Task<Block>> coming = new();
        for (ulong fetched = after, next = after + 1; fetched < head; fetched++)
        {
            while (coming.Count < FetchedAhead && next <= head)
                coming.Enqueue(ledger.GetBlockAsync(next++, cancellationToken));
            yield return await coming.Dequeue();
            progress?.Report((long)fetched + 1);
        }
    }

    private static async Task<CommitteeHandover?> FindHandoverAsync(
        LedgerClient ledger, EpochTurn turn, CancellationToken cancellationToken)
    {
        try
        {
            return await ledger.GetHandoverAsync(turn.Header.Epoch, cancellationToken);
        }
        catch (LedgerApiException ex) when (ex.Code == System.Net.HttpStatusCode.NotFound)
        {
            return null;
        }
    }
}
